package dev.rondo.server.command.keys;

import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WRITE;
import static dev.rondo.server.command.table.CommandGroup.GENERIC;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/** The commands that test whether keys exist, or delete them. */
final class ExistenceCommands {

  private static final Update<Boolean> DELETE =
      Update.ofExistence((current, _) -> Change.delete(current != null));

  List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("del", -2, GENERIC, ExistenceCommands::delete)
            .flags(WRITE)
            .idempotent()
            .keys(KeySpec.allFrom(1, 1, "RM", "delete"))
            .complexity("O(N) with N keys")
            .tips("request_policy:multi_shard", "response_policy:agg_sum")
            .since("1.0.0")
            .summary("Deletes keys."),
        CommandSpec.named("unlink", -2, GENERIC, ExistenceCommands::delete)
            .flags(WRITE, FAST)
            .idempotent()
            .keys(KeySpec.allFrom(1, 1, "RM", "delete"))
            .complexity("O(N) with N keys")
            .tips("request_policy:multi_shard", "response_policy:agg_sum")
            .since("4.0.0")
            .summary("Deletes keys; their space is reclaimed in the background."),
        CommandSpec.named("exists", -2, GENERIC, ExistenceCommands::countPresent)
            .flags(READONLY, FAST)
            .keys(KeySpec.allFrom(1, 1, "RO"))
            .complexity("O(N) with N keys")
            .tips("request_policy:multi_shard", "response_policy:agg_sum")
            .since("1.0.0")
            .summary("Counts the given keys that exist; a repeated key counts each time."),
        CommandSpec.named("touch", -2, GENERIC, ExistenceCommands::touch)
            .flags(READONLY, FAST)
            .keys(KeySpec.allFrom(1, 1, "RO"))
            .complexity("O(N) with N keys")
            .tips("request_policy:multi_shard", "response_policy:agg_sum")
            .since("3.2.1")
            .summary("Counts the given keys that exist, and marks them as recently used."),
        CommandSpec.named("type", 2, GENERIC, ExistenceCommands::type)
            .flags(READONLY, FAST)
            .keys(KeySpec.one("RO"))
            .since("1.0.0")
            .summary("Returns the type of a key's value."));
  }

  private static void delete(Invocation call) {
    if (call.argumentCount() == 2) {
      call.update(call.key(1), DELETE, (deleted, out) -> out.integer(deleted ? 1 : 0));
    } else {
      count(call, (view, key) -> view.update(key, DELETE), (deleted, out) -> out.integer(deleted));
    }
  }

  private static void countPresent(Invocation call) {
    if (call.argumentCount() == 2) {
      call.readVersion(call.key(1), (entry, out) -> out.integer(entry == null ? 0 : 1));
    } else {
      count(
          call,
          ExistenceCommands::exists,
          (present, out) -> {
            for (int i = 1; i < call.argumentCount(); i++) {
              call.noteLookup(i <= present);
            }
            out.integer(present);
          });
    }
  }

  private static void touch(Invocation call) {
    if (call.argumentCount() == 2) {
      // only a read of the contents counts as a use
      call.read(call.key(1), (entry, out) -> out.integer(entry == null ? 0 : 1));
    } else {
      countPresent(call);
    }
  }

  private static boolean exists(Transaction.View view, Key key) {
    boolean exists = view.peek(key) != null;
    if (!exists) {
      view.happened(key, KeyEvent.MISSED);
    }
    return exists;
  }

  /** Works on the keys atomically, and counts those for which the work returns true. */
  private static void count(
      Invocation call,
      BiPredicate<Transaction.View, Key> work,
      BiConsumer<Integer, ReplyWriter> reply) {
    List<Key> keys = call.keys();
    call.transact(
        keys,
        view -> {
          int count = 0;
          for (Key key : keys) {
            count += work.test(view, key) ? 1 : 0;
          }
          return count;
        },
        reply);
  }

  private static void type(Invocation call) {
    call.readVersion(
        call.key(1), (entry, out) -> out.simple(entry == null ? "none" : entry.type().redisName()));
  }
}
