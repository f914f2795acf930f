package dev.rondo.server.command.bitmaps;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.bitmaps.BitOps.Unit;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;

/**
 * Counting and finding bits: BITCOUNT, BITPOS. Both look at the key before they read the range, so
 * that an invalid range is not an error if the key is missing.
 */
final class BitRangeCommands {
  private BitRangeCommands() {}

  /** BITCOUNT key [start end [BYTE | BIT]]. */
  static void bitcount(Invocation call) {
    call.read(
        call.key(1),
        (entry, out) -> {
          BitString value = BitString.of(entry);
          out.integer(value == null ? 0 : bitCount(call, value));
        });
  }

  private static long bitCount(Invocation call, BitString value) {
    return switch (call.argumentCount()) {
      case 2 -> value.count(0, -1, Unit.BYTE);
      case 4, 5 ->
          bitCount(
              call,
              value,
              Numbers.parseLong(call.argument(2)),
              Numbers.parseLong(call.argument(3)));
      default -> throw CommandException.syntaxError();
    };
  }

  private static long bitCount(Invocation call, BitString value, long start, long end) {
    // As in Redis, a reversed negative range returns 0 before BYTE or BIT is checked.
    boolean backwards = start < 0 && end < start;
    return backwards ? 0 : value.count(start, end, unit(call, 4));
  }

  /** BITPOS key bit [start [end [BYTE | BIT]]]. */
  static void bitpos(Invocation call) {
    int bit = BitOps.parseSoughtBit(call.argument(2));
    call.read(
        call.key(1),
        (entry, out) -> {
          BitString value = BitString.of(entry);
          // A missing key is an endless row of zeros.
          out.integer(value == null ? -bit : bitPosition(call, value, bit));
        });
  }

  private static long bitPosition(Invocation call, BitString value, int bit) {
    return switch (call.argumentCount()) {
      case 3 -> value.position(bit, 0);
      case 4 -> value.position(bit, Numbers.parseLong(call.argument(3)));
      case 5, 6 -> {
        long start = Numbers.parseLong(call.argument(3));
        // As in Redis, BYTE or BIT is checked before the end offset.
        Unit unit = unit(call, 5);
        yield value.position(bit, start, Numbers.parseLong(call.argument(4)), unit);
      }
      default -> throw CommandException.syntaxError();
    };
  }

  /** The unit of the range; BYTE if it is omitted. */
  private static Unit unit(Invocation call, int i) {
    Arguments in = new Arguments(call.arguments(), i);
    return in.hasNext() && in.nextIs("BIT", "BYTE") ? Unit.BIT : Unit.BYTE;
  }
}
