package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.RONDO;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.admin.metrics.SlowLog;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.Aggregates;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.redis.syntax.Numbers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Declares SLOWLOG. */
public final class SlowlogCommands {
  private static final int DEFAULT_COUNT = 10;
  private static final int ALL = -1;

  private static final Handler HELP =
      HelpReply.of(
          "SLOWLOG",
          "GET [<count>]",
          "    Show the newest entries (default: 10, -1 for all), each as",
          "    id, time in seconds since 1970, duration in microseconds, arguments,",
          "    address of the client, name of the client.",
          "LEN",
          "    Count the entries.",
          "RESET",
          "    Drop all entries.",
          "STAGES [<count>]",
          "    Show where the time of the newest entries went, in microseconds.");

  private final SlowLog log;

  public SlowlogCommands(SlowLog log) {
    this.log = log;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.container(
                "slowlog",
                SERVER,
                of("get", -2, call -> show(call, SlowlogCommands::write))
                    .tips("request_policy:all_nodes", "nondeterministic_output")
                    .complexity("O(N) with N entries shown")
                    .summary("Shows the newest entries."),
                CommandSpec.named("slowlog|help", 2, SERVER, HELP)
                    .flags(LOADING, STALE)
                    .since("6.2.0")
                    .summary("Explains the subcommands."),
                of("len", 2, this::length)
                    .tips(
                        "request_policy:all_nodes",
                        "response_policy:agg_sum",
                        "nondeterministic_output")
                    .summary("Counts the entries."),
                of("reset", 2, this::reset)
                    .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                    .complexity("O(N) with N entries")
                    .summary("Drops all entries."),
                CommandSpec.named(
                        "slowlog|stages",
                        -2,
                        RONDO,
                        call -> show(call, SlowlogCommands::writeStages))
                    .flags(ADMIN, LOADING, STALE)
                    .tips("request_policy:all_nodes", "nondeterministic_output")
                    .complexity("O(N) with N entries shown")
                    .summary("Shows where the time of the newest entries went."))
            .since("2.2.12")
            .complexity("Depends on the subcommand")
            .summary("Shows which commands took long."));
  }

  private static CommandSpec of(String name, int arity, Handler handler) {
    return CommandSpec.named("slowlog|" + name, arity, SERVER, handler)
        .flags(ADMIN, LOADING, STALE)
        .since("2.2.12");
  }

  private void show(Invocation call, BiConsumer<SlowLog.Entry, ReplyWriter> writer) {
    if (call.argumentCount() > 3) {
      throw CommandException.subcommandSyntax("slowlog", call.argument(1));
    }
    long count = call.argumentCount() == 3 ? count(call.argument(2)) : DEFAULT_COUNT;
    List<SlowLog.Entry> entries = log.latest(count);
    call.reply(out -> {
      out.array(entries.size());
      entries.forEach(entry -> writer.accept(entry, out));
    });
  }

  private static long count(byte[] argument) {
    return Numbers.parseAtLeast(ALL, argument, "ERR count should be greater than or equal to -1");
  }

  private static void write(SlowLog.Entry entry, ReplyWriter out) {
    out.array(6);
    out.integer(entry.id());
    out.integer(entry.timeSeconds());
    out.integer(entry.durationMicros());
    out.array(entry.arguments().size());
    entry.arguments().forEach(out::bulk);
    out.bulk(entry.clientAddress());
    out.bulk(entry.clientName());
  }

  private static void writeStages(SlowLog.Entry entry, ReplyWriter out) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", entry.id());
    fields.put("command", Bytes.text(entry.arguments().getFirst()));
    fields.put("duration", entry.durationMicros());
    fields.putAll(entry.stageMicros());
    Aggregates.fields(fields, out);
  }

  private void length(Invocation call) {
    int entries = log.size();
    call.reply(out -> out.integer(entries));
  }

  private void reset(Invocation call) {
    log.clear();
    call.replyOk();
  }
}
