package dev.rondo.server.command.keys;

import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.ONE_NODE_ONLY;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WHOLE_KEYSPACE;
import static dev.rondo.server.command.table.CommandFlag.WRITE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.Done;
import java.util.List;
import java.util.stream.IntStream;

/** Declares the commands that count, empty or exchange whole databases. */
final class DatabaseCommands {
  private final int databases;

  DatabaseCommands(int databases) {
    this.databases = databases;
  }

  List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("dbsize", 1, SERVER, DatabaseCommands::size)
            .flags(CommandFlag.COUNTS_KEYS, READONLY, FAST)
            .categories("keyspace")
            .tips("request_policy:all_shards", "response_policy:agg_sum")
            .since("1.0.0")
            .summary("Counts the keys of the selected database."),
        flush("flushall", this::flushAll)
            .complexity("O(N) with N keys in all databases")
            .summary("Deletes all keys of all databases."),
        flush("flushdb", DatabaseCommands::flushOne)
            .complexity("O(N) with N keys in the database")
            .summary("Deletes all keys of the selected database."),
        CommandSpec.named("swapdb", 3, SERVER, this::swap)
            .flags(WRITE, FAST, WHOLE_KEYSPACE, ONE_NODE_ONLY)
            .categories("keyspace", "dangerous")
            .complexity("O(N) with N keys in both databases")
            .since("4.0.0")
            .summary("Exchanges the contents of two databases."));
  }

  private static CommandSpec flush(String name, Handler handler) {
    return CommandSpec.named(name, -1, SERVER, handler)
        .flags(WRITE, WHOLE_KEYSPACE)
        .idempotent()
        .categories("keyspace", "dangerous")
        .tips("request_policy:all_shards", "response_policy:all_succeeded")
        .since("1.0.0");
  }

  private void flushAll(Invocation call) {
    flush(call, IntStream.range(0, databases).boxed().toList());
  }

  private static void flushOne(Invocation call) {
    flush(call, List.of(call.session().database()));
  }

  private static void flush(Invocation call, List<Integer> databases) {
    checkFlushOptions(call);
    call.keyspace().flush(databases, call.answering((Done _, ReplyWriter out) -> out.ok()));
  }

  /** ASYNC and SYNC are accepted and mean the same: space is always reclaimed in the background. */
  private static void checkFlushOptions(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 1);
    var _ = in.take("ASYNC") || in.take("SYNC");
    Arguments.require(!in.hasNext());
  }

  private void swap(Invocation call) {
    int first = DatabaseIndex.parse(call.argument(1), "first");
    int second = DatabaseIndex.parse(call.argument(2), "second");
    DatabaseIndex.check(first, databases);
    DatabaseIndex.check(second, databases);
    if (first == second) {
      call.replyOk();
      return;
    }
    call.transactExclusively(
        view -> {
          view.swap(first, second);
          return true;
        },
        (_, out) -> out.ok());
  }

  private static void size(Invocation call) {
    call.keyspace()
        .count(
            call.session().database(),
            call.coveredSlots(),
            call.consistency(),
            call.answering((size, out) -> out.integer(size)));
  }
}
