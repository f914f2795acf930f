package dev.rondo.server.command.hashes;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.InvalidValueException;
import dev.rondo.server.redis.syntax.LongDouble;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.Increment;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The commands that set, increment and remove the fields of a hash. */
final class HashWrites {
  private HashWrites() {}

  /** HSET key field value [field value ...]. */
  static void hset(Invocation call) {
    set(call, (added, out) -> out.integer(added));
  }

  /** HMSET key field value [field value ...]. */
  static void hmset(Invocation call) {
    set(call, (_, out) -> out.ok());
  }

  private static void set(Invocation call, BiConsumer<Integer, ReplyWriter> reply) {
    if (call.argumentCount() % 2 != 0) {
      throw CommandException.wrongArity(call.spec().name());
    }
    call.update(
        call.key(1),
        Update.ofFields(fieldsOf(call), (current, nowMillis) -> set(call, current, nowMillis)),
        reply);
  }

  private static List<byte[]> fieldsOf(Invocation call) {
    if (call.argumentCount() == 4) {
      return List.of(call.argument(2));
    }
    byte[][] fields = new byte[call.argumentCount() / 2 - 1][];
    Arrays.setAll(fields, i -> call.argument(2 + 2 * i));
    return Arrays.asList(fields);
  }

  private static Change<Integer> set(Invocation call, @Nullable Entry current, long nowMillis) {
    Hash hash = Hash.of(current, nowMillis);
    ElementEdits edits = hash.edits();
    int added = 0;
    for (int i = 2; i < call.argumentCount(); i += 2) {
      byte[] field = call.argument(i);
      if (!hash.contains(field) && !edits.puts(field)) {
        added++;
      }
      edits.put(field, HashFields.encode(call.argument(i + 1)));
    }
    return Change.edit(added, DataType.HASH, edits).as(Events.HSET);
  }

  /** HSETNX key field value. */
  static void hsetnx(Invocation call) {
    byte[] field = call.argument(2);
    byte[] stored = HashFields.encode(call.argument(3));
    call.update(
        call.key(1),
        (current, nowMillis) -> {
          Hash hash = Hash.of(current, nowMillis);
          return hash.contains(field)
              ? Change.keep(0)
              : Change.edit(1, DataType.HASH, hash.edits().put(field, stored)).as(Events.HSET);
        },
        (added, out) -> out.integer(added));
  }

  /** HDEL key field [field ...]. */
  static void hdel(Invocation call) {
    call.update(
        call.key(1),
        (current, nowMillis) -> {
          Hash hash = Hash.of(current, nowMillis);
          ElementEdits edits = hash.edits();
          int removed = edits.removeAll(call.arguments(), 2, hash::contains);
          return Change.remove(removed, DataType.HASH, edits, removed > 0).as(Events.HDEL);
        },
        (removed, out) -> out.integer(removed));
  }

  /** HINCRBY key field increment. */
  static void hincrby(Invocation call) {
    byte[] field = call.argument(2);
    long increment = Numbers.parseLong(call.argument(3));
    call.update(
        call.key(1),
        Update.<Long>ofFields(
            List.of(field),
            (current, nowMillis) -> {
              Hash hash = Hash.of(current, nowMillis);
              byte[] stored = hash.stored(field);
              long sum = plus(valueOf(stored), increment);
              return put(sum, hash, field, stored, Numbers.toBytes(sum)).as(Events.HINCRBY);
            }),
        (sum, out) -> out.integer(sum));
  }

  private static byte @Nullable [] valueOf(byte @Nullable [] stored) {
    return stored == null ? null : HashFields.value(stored);
  }

  private static long plus(byte @Nullable [] text, long increment) {
    long old = text == null ? 0 : Numbers.parseLong(text, "ERR hash value is not an integer");
    try {
      return Math.addExact(old, increment);
    } catch (ArithmeticException _) {
      throw CommandException.refusal("ERR increment or decrement would overflow");
    }
  }

  /** HINCRBYFLOAT key field increment. */
  static void hincrbyfloat(Invocation call) {
    byte[] field = call.argument(2);
    LongDouble increment = LongDouble.parse(call.argument(3));
    if (increment == null) {
      throw new InvalidValueException("ERR value is not a valid float");
    }
    if (!increment.isFinite()) {
      throw new InvalidValueException("ERR value is NaN or Infinity");
    }
    call.update(
        call.key(1),
        (current, nowMillis) -> {
          Hash hash = Hash.of(current, nowMillis);
          byte[] stored = hash.stored(field);
          byte[] sum = plus(valueOf(stored), increment);
          return put(sum, hash, field, stored, sum).as(Events.HINCRBYFLOAT);
        },
        (sum, out) -> out.bulk(sum));
  }

  private static byte[] plus(byte @Nullable [] text, LongDouble increment) {
    LongDouble number = text == null ? LongDouble.ZERO : LongDouble.parse(text);
    if (number == null) {
      throw CommandException.refusal("ERR hash value is not a float");
    }
    LongDouble sum = number.plus(increment);
    if (!sum.isFinite()) {
      throw CommandException.refusal("ERR increment would produce NaN or Infinity");
    }
    return sum.toBytes();
  }

  /** Gives a field a value; it keeps the expiry it has (Redis command page HEXPIRE). */
  private static <T> Change<T> put(
      T result, Hash hash, byte[] field, byte @Nullable [] stored, byte[] value) {
    long expireAt = stored == null ? Entry.NO_EXPIRY : HashFields.expireAtMillis(stored);
    return Change.edit(
        result,
        DataType.HASH,
        hash.edits().put(field, HashFields.encode(value, expireAt), Increment.of(stored)));
  }
}
