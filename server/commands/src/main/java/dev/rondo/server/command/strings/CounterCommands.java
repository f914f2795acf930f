package dev.rondo.server.command.strings;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/** Strings as counters: INCR, DECR, INCRBY, DECRBY, INCRBYFLOAT. */
final class CounterCommands {
  private CounterCommands() {}

  /** INCR key. */
  static void incr(Invocation call) {
    add(call, 1);
  }

  /** DECR key. */
  static void decr(Invocation call) {
    add(call, -1);
  }

  /** INCRBY key increment. */
  static void incrby(Invocation call) {
    add(call, Numbers.parseLong(call.argument(2)));
  }

  /** DECRBY key decrement. */
  static void decrby(Invocation call) {
    long decrement = Numbers.parseLong(call.argument(2));
    if (decrement == Long.MIN_VALUE) {
      throw CommandException.refusal("ERR decrement would overflow");
    }
    add(call, -decrement);
  }

  /** INCRBYFLOAT key increment. */
  static void incrbyfloat(Invocation call) {
    byte[] increment = call.argument(2);
    call.update(
        call.key(1),
        (current, _) -> {
          byte[] text = Strings.valueOrNull(current);
          byte[] sum = Numbers.incrementByFloat(text, increment);
          return Change.increment(sum, current, text, sum).as(Events.INCRBYFLOAT);
        },
        (sum, out) -> out.bulk(sum));
  }

  private static void add(Invocation call, long increment) {
    call.update(call.key(1), (current, _) -> add(current, increment), CounterCommands::writeSum);
  }

  private static Change<Long> add(@Nullable Entry current, long increment) {
    byte[] text = Strings.valueOrNull(current);
    long number = text == null ? 0 : Numbers.parseLong(text);
    long sum = number + increment;
    // The sum overflowed when its sign differs from both.
    if (((number ^ sum) & (increment ^ sum)) < 0) {
      throw CommandException.refusal("ERR increment or decrement would overflow");
    }
    return Change.increment(sum, current, text, Numbers.toBytes(sum)).as(Events.INCRBY);
  }

  private static void writeSum(Long sum, ReplyWriter out) {
    out.integer(sum);
  }
}
