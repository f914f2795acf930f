package dev.rondo.server.command.bitmaps;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.bitmaps.BitOps.Operator;
import dev.rondo.server.command.strings.Strings;
import dev.rondo.server.command.strings.ValueLimit;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.WorkMemory;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Single bits, and whole bit strings combined: GETBIT, SETBIT, BITOP. */
final class BitCommands {
  private final ValueLimit limit;

  BitCommands(ValueLimit limit) {
    this.limit = limit;
  }

  /** GETBIT key offset. */
  void getbit(Invocation call) {
    long offset = BitOps.parseOffset(call.argument(2), limit.maxBytes());
    call.read(
        call.key(1),
        (entry, out) -> out.integer(BitOps.getBit(byteAt(entry, offset >> 3), offset & 7)));
  }

  /** One byte of a string; empty if the index is past its end. */
  private static byte[] byteAt(@Nullable Entry entry, long index) {
    return Strings.range(entry, index, index + 1);
  }

  /** SETBIT key offset bit. */
  void setbit(Invocation call) {
    long offset = BitOps.parseOffset(call.argument(2), limit.maxBytes());
    int bit = BitOps.parseBit(call.argument(3));
    call.update(
        call.key(1),
        (current, _) -> {
          byte[] value = byteAt(current, offset >> 3);
          int old = BitOps.getBit(value, offset & 7);
          if (old == bit && value.length > 0) {
            return Change.keep(old);
          }
          byte[] changed = BitOps.setBit(value, offset & 7, bit);
          return Change.putRange(old, current, offset >> 3, changed).as(Events.SETBIT);
        },
        (old, out) -> out.integer(old));
  }

  /** BITOP AND|OR|XOR|NOT|DIFF|DIFF1|ANDOR|ONE destination key [key ...]. */
  static void bitop(Invocation call) {
    Operator operator = new Arguments(call.arguments(), 1).take(Operator.values());
    if (operator == null) {
      throw CommandException.syntaxError();
    }
    if (operator == Operator.NOT && call.argumentCount() != 4) {
      throw CommandException.refusal("ERR BITOP NOT must be called with a single source key.");
    }
    if (operator.singlesOutFirst() && call.argumentCount() == 4) {
      throw CommandException.refusal(
          "ERR BITOP " + operator + " must be called with at least two source keys.");
    }
    List<Key> keys = call.keys();
    call.transact(
        keys,
        view -> combine(view, operator, keys.getFirst(), keys.subList(1, keys.size())),
        (length, out) -> out.integer(length));
  }

  private static int combine(
      Transaction.View view, Operator operator, Key destination, List<Key> sources) {
    WorkMemory memory = WorkMemory.current();
    List<byte[]> values = new ArrayList<>();
    for (Key key : sources) {
      Entry entry = view.lookUp(key);
      memory.addValue(Strings.lengthOf(entry));
      values.add(Strings.valueOrEmpty(entry));
    }
    memory.addWritten(values.stream().mapToLong(value -> value.length).max().orElse(0));
    byte[] result = BitOps.combine(operator, values);
    int length = result.length;
    Update<Integer> update =
        (_, _) -> length == 0 ? Change.delete(0) : Change.putString(length, result).as(Events.SET);
    return view.update(destination, Update.ofVersion(update));
  }
}
