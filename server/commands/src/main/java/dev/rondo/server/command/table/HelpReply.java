package dev.rondo.server.command.table;

import dev.rondo.server.command.Handler;
import java.util.ArrayList;
import java.util.List;

/** The HELP reply of a container command: its subcommands with their descriptions. */
public final class HelpReply {
  private HelpReply() {}

  /**
   * The handler of {@code <container> HELP}.
   *
   * @param lines for each subcommand its syntax and, indented by four blanks, what it does
   */
  public static Handler of(String container, String... lines) {
    List<String> all = new ArrayList<>();
    all.add(container + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
    all.addAll(List.of(lines));
    all.add("HELP");
    all.add("    Prints this help.");
    return call ->
        call.reply(out -> {
          out.array(all.size());
          all.forEach(out::simple);
        });
  }
}
