package dev.rondo.server.command.strings;

import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.WorkMemory;
import dev.rondo.storage.key.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Several strings at once: MGET, MSET, MSETNX, MSETEX. */
final class MultiKeyCommands {
  private MultiKeyCommands() {}

  /** MGET key [key ...]. */
  static void mget(Invocation call) {
    List<Key> keys = call.keys();
    call.transact(
        keys, view -> values(view, keys), (values, out) -> writeValues(call, values, out));
  }

  private static byte[] @Nullable [] values(Transaction.View view, List<Key> keys) {
    byte[] @Nullable [] values = new byte[keys.size()][];
    WorkMemory memory = WorkMemory.current();
    for (int i = 0; i < values.length; i++) {
      Entry entry = view.lookUp(keys.get(i));
      if (entry != null && entry.type() == DataType.STRING) {
        memory.addValue(entry.stringLength());
        values[i] = entry.stringValue();
      }
    }
    return values;
  }

  private static void writeValues(Invocation call, byte[] @Nullable [] values, ReplyWriter out) {
    out.array(values.length);
    for (byte[] value : values) {
      call.noteLookup(value != null);
      Strings.writeBulk(value, out);
    }
  }

  /** MSET key value [key value ...]. */
  static void mset(Invocation call) {
    List<Key> keys = keysOfPairs(call);
    call.transact(
        keys,
        view -> {
          putAll(call, keys, view);
          return true;
        },
        (_, out) -> out.ok());
  }

  /** MSETNX key value [key value ...]. */
  static void msetnx(Invocation call) {
    List<Key> keys = keysOfPairs(call);
    call.transact(
        keys,
        view -> {
          boolean noneExists = keys.stream().allMatch(key -> view.peek(key) == null);
          if (noneExists) {
            putAll(call, keys, view);
          }
          return noneExists;
        },
        (done, out) -> out.integer(done ? 1 : 0));
  }

  /** MSETEX numkeys key value [key value ...] [NX | XX] [expiry | KEEPTTL]. */
  static void msetex(Invocation call) {
    long pairs =
        Numbers.parseWithin(1, Integer.MAX_VALUE, call.argument(1), "ERR invalid numkeys value");
    if (2 * pairs > call.argumentCount() - 2) {
      throw CommandException.refusal("ERR wrong number of key-value pairs");
    }
    SetOptions options = SetOptions.ofSeveral(call, 2 + 2 * (int) pairs);
    List<Key> keys = call.keys();
    String command = call.spec().name();
    call.transact(
        keys,
        view -> {
          // an invalid time is an error even if the condition fails
          long _ = options.expireAtMillis(null, view.nowMillis(), command);
          Condition condition = options.condition();
          boolean holds =
              condition.kind() == Condition.Kind.ALWAYS
                  || keys.stream().allMatch(key -> condition.holds(view.read(key)));
          for (int i = 0; holds && i < keys.size(); i++) {
            view.update(
                keys.get(i), SetCommand.overwrite(call.argument(2 * i + 3), options, command));
          }
          return holds;
        },
        (done, out) -> out.integer(done ? 1 : 0));
  }

  private static List<Key> keysOfPairs(Invocation call) {
    if (call.argumentCount() % 2 == 0) {
      throw CommandException.wrongArity(call.spec().name());
    }
    return call.keys();
  }

  private static void putAll(Invocation call, List<Key> keys, Transaction.View view) {
    for (int i = 0; i < keys.size(); i++) {
      view.update(keys.get(i), SetCommand.overwrite(call.argument(2 * i + 2)));
    }
  }
}
