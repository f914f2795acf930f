package dev.rondo.server.command.bitmaps;

import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.InvalidValueException;
import dev.rondo.server.redis.syntax.Numbers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed BITFIELD or BITFIELD_RO command: a list of reads and writes of integers of 1 to 64 bits
 * at any bit offset of a value. A pure program: {@link #parse} makes it from arguments, {@link
 * #apply} runs it on a value and returns the replies and the changed copy.
 */
public final class Bitfield {
  static final String BAD_OFFSET = "ERR bit offset is not an integer or out of range";
  private static final String BAD_TYPE =
      "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.";

  private final List<Operation> operations;

  private Bitfield(List<Operation> operations) {
    this.operations = List.copyOf(operations);
  }

  /** What a write does with a number its field cannot hold. */
  public enum Overflow {
    /** Keeps the lowest bits. */
    WRAP,
    /** Writes the nearest number the field can hold. */
    SAT,
    /** Writes nothing and replies null. */
    FAIL
  }

  /** One step, on the field of {@code type} whose first bit is {@code offset}. */
  public sealed interface Operation {
    BitfieldType type();

    long offset();
  }

  /** Replies the field's number. */
  public record Get(BitfieldType type, long offset) implements Operation {}

  /** Replies the field's number and replaces it by {@code value}. */
  public record Set(BitfieldType type, long offset, long value, Overflow overflow)
      implements Operation {}

  /** Adds {@code increment} to the field's number and replies the sum. */
  public record IncrBy(BitfieldType type, long offset, long increment, Overflow overflow)
      implements Operation {}

  /** The result of running the program. */
  public static final class Result {
    private final List<@Nullable Long> replies;
    private final byte @Nullable [] newValue;

    private Result(List<@Nullable Long> replies, byte @Nullable [] newValue) {
      this.replies = Collections.unmodifiableList(replies);
      this.newValue = newValue;
    }

    /** One number for each operation, in order; null where {@link Overflow#FAIL} refused it. */
    public List<@Nullable Long> replies() {
      return replies;
    }

    /**
     * The value to store, or null when it stays as it is: the program only reads, or no write gave
     * its field another number. A value that is shorter than the farthest field written grows, even
     * where every write was refused.
     */
    public byte @Nullable [] newValue() {
      return newValue;
    }
  }

  /**
   * Parses what follows the key: {@code [GET type offset] [SET type offset value] [INCRBY type
   * offset increment] [OVERFLOW WRAP|SAT|FAIL] ...}. An OVERFLOW applies to the writes after it.
   *
   * @param maxValueBytes longest value allowed ({@code proto-max-bulk-len}); offsets must lie
   *     inside it
   * @throws InvalidValueException with Redis's text for a syntax error, a bad type, offset, number
   *     or overflow word
   */
  public static Bitfield parse(Arguments in, long maxValueBytes) {
    List<Operation> operations = new ArrayList<>();
    Overflow overflow = Overflow.WRAP;
    while (in.hasNext()) {
      if (in.take("OVERFLOW", 1)) {
        overflow = overflow(in);
        continue;
      }
      boolean gets = in.take("GET", 2);
      boolean sets = !gets && in.take("SET", 3);
      Arguments.require(gets || sets || in.take("INCRBY", 3));
      BitfieldType type = type(in.next());
      long offset = offset(in.next(), type, maxValueBytes);
      if (gets) {
        operations.add(new Get(type, offset));
      } else if (sets) {
        operations.add(new Set(type, offset, in.nextLong(), overflow));
      } else {
        operations.add(new IncrBy(type, offset, in.nextLong(), overflow));
      }
    }
    return new Bitfield(operations);
  }

  /** The first byte of a value that the program uses. */
  public long firstByte() {
    return operations.stream().mapToLong(Operation::offset).min().orElse(0) >> 3;
  }

  /** The byte after the last one that the program uses. */
  public long endByte() {
    return operations.stream()
        .mapToLong(operation -> ((operation.offset() + operation.type().bits() - 1) >> 3) + 1)
        .max()
        .orElse(0);
  }

  /**
   * This program with offsets relative to {@code firstByte}, which must not be after the first byte
   * that the program uses.
   */
  public Bitfield from(long firstByte) {
    long bits = firstByte << 3;
    return new Bitfield(operations.stream().map(each -> at(each.offset() - bits, each)).toList());
  }

  private static Operation at(long offset, Operation operation) {
    if (operation instanceof Set set) {
      return new Set(set.type(), offset, set.value(), set.overflow());
    }
    return operation instanceof IncrBy incrBy
        ? new IncrBy(incrBy.type(), offset, incrBy.increment(), incrBy.overflow())
        : new Get(operation.type(), offset);
  }

  /** Whether no operation writes: the only programs BITFIELD_RO takes. */
  public boolean isReadOnly() {
    return operations.stream().allMatch(Get.class::isInstance);
  }

  /**
   * Runs the program on {@code value}, which is not changed; the empty array stands for a missing
   * key.
   */
  public Result apply(byte[] value) {
    byte[] bits =
        isReadOnly() ? value : Arrays.copyOf(value, Math.max(value.length, bytesWritten()));
    boolean changed = bits.length != value.length;
    List<@Nullable Long> replies = new ArrayList<>(operations.size());
    for (Operation operation : operations) {
      long old = operation.type().read(bits, operation.offset());
      replies.add(run(operation, old, bits));
      changed |= operation.type().read(bits, operation.offset()) != old;
    }
    return new Result(replies, changed ? bits : null);
  }

  private int bytesWritten() {
    long farthest =
        operations.stream()
            .filter(operation -> !(operation instanceof Get))
            .mapToLong(operation -> operation.offset() + operation.type().bits() - 1)
            .max()
            .getAsLong();
    return Math.toIntExact((farthest >> 3) + 1);
  }

  private static @Nullable Long run(Operation operation, long old, byte[] bits) {
    BitfieldType type = operation.type();
    return switch (operation) {
      case Set set -> {
        Long fitted = type.fit(set.value(), 0, set.overflow());
        yield writeIfPresent(set, fitted, bits) ? old : null;
      }
      case IncrBy incrBy -> {
        Long sum = type.fit(old, incrBy.increment(), incrBy.overflow());
        yield writeIfPresent(incrBy, sum, bits) ? sum : null;
      }
      case Get _ -> old;
    };
  }

  private static boolean writeIfPresent(Operation operation, @Nullable Long number, byte[] bits) {
    if (number == null) {
      return false;
    }
    operation.type().write(bits, operation.offset(), number);
    return true;
  }

  private static Overflow overflow(Arguments in) {
    Overflow overflow = in.take(Overflow.values());
    if (overflow == null) {
      throw new InvalidValueException("ERR Invalid OVERFLOW type specified");
    }
    return overflow;
  }

  private static BitfieldType type(byte[] text) {

    BitfieldType type = BitfieldType.parse(text);
    if (type == null) {
      throw new InvalidValueException(BAD_TYPE);
    }
    return type;
  }

  /**
   * An offset in bits, or after a {@code #} in fields of the type. The product wraps, as it does in
   * Redis.
   */
  private static long offset(byte[] text, BitfieldType type, long maxValueBytes) {

    boolean inFields = text.length > 0 && text[0] == '#';
    byte[] digits = inFields ? Arrays.copyOfRange(text, 1, text.length) : text;

    long offset = Numbers.parseLong(digits, BAD_OFFSET) * (inFields ? type.bits() : 1);
    return BitOps.checkOffset(offset, maxValueBytes);
  }
}
