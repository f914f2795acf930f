package dev.rondo.server.command.strings;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/** DELEX and DELIFEQ, which delete a string that has a certain value, and DIGEST. */
final class CompareCommands {
  private CompareCommands() {}

  /** DIGEST key. */
  static void digest(Invocation call) {
    call.read(
        call.key(1),
        (entry, out) -> {
          byte[] value = Strings.valueOrNull(entry);
          if (value == null) {
            out.nil();
          } else {
            out.bulk(Condition.digestOf(value));
          }
        });
  }

  /** DELEX key [IFEQ value | IFNE value | IFDEQ digest | IFDNE digest]. */
  static void delex(Invocation call) {
    if (call.argumentCount() == 2) {
      delete(call, Update.ofExistence((current, _) -> Change.delete(current != null)));
    } else if (call.argumentCount() == 4) {
      Condition condition = Condition.comparison(new Arguments(call.arguments(), 2));
      delete(call, (current, _) -> delex(current, condition));
    } else {
      throw CommandException.wrongArity(call.spec().name());
    }
  }

  /** As in Redis, the key is checked before the name of the condition. */
  private static Change<Boolean> delex(@Nullable Entry current, @Nullable Condition condition) {
    if (current == null) {
      return Change.keep(false, KeyEvent.MISSED);
    }
    if (current.type() != DataType.STRING) {
      throw CommandException.refusal(
          "ERR Key should be of string type if conditions are specified");
    }
    if (condition == null) {
      throw CommandException.refusal("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
    }
    return deleteIf(condition.holds(current));
  }

  /** DELIFEQ key value, a command of Valkey. */
  static void delifeq(Invocation call) {
    Condition condition = new Condition(Condition.Kind.IFEQ, call.argument(2));
    delete(call, (current, _) -> deleteIf(condition.holds(current)));
  }

  private static Change<Boolean> deleteIf(boolean holds) {
    return holds ? Change.delete(true) : Change.keep(false);
  }

  private static void delete(Invocation call, Update<Boolean> update) {
    call.update(call.key(1), update, (deleted, out) -> out.integer(deleted ? 1 : 0));
  }
}
