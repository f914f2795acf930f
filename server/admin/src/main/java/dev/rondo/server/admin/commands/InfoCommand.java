package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import java.util.List;
import java.util.function.BiFunction;

/** INFO. */
public final class InfoCommand {
  /** Tells tools that scans on this connection cover only some slots. */
  private static final String DIRECT_PORT = "\r\n# Connection\r\nrondo_direct_port:1\r\n";

  private final BiFunction<List<String>, Boolean, String> report;

  /**
   * @param report the text for INFO's arguments, and for whether the client is on the direct port;
   *     called on event loops
   */
  public InfoCommand(BiFunction<List<String>, Boolean, String> report) {
    this.report = report;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("info", -1, SERVER, this::info)
            .flags(LOADING, STALE)
            .categories("dangerous")
            .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
            .summary("Returns figures of the node, section by section."));
  }

  private void info(Invocation call) {
    boolean isDirect = call.session().connection().isDirect();
    boolean showsPort = isDirect && call.argumentCount() == 1;
    String text =
        report.apply(Bytes.texts(call.arguments(), 1), isDirect) + (showsPort ? DIRECT_PORT : "");
    call.reply(out -> out.verbatim("txt", text));
  }
}
