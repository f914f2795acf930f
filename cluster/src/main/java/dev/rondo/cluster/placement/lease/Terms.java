package dev.rondo.cluster.placement.lease;

import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import java.nio.BufferUnderflowException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.BiConsumer;

/**
 * The term in which a node holds each of its slots. Slots that it acquired together share a term,
 * so there are few terms. Immutable.
 *
 * <p>As bytes, for each term: its number, the length of its encoded {@link SlotRuns}, and the runs.
 */
final class Terms {
  static final Terms NONE = new Terms(new long[0], new BitSet[0]);

  private final long[] numbers;
  private final BitSet[] slots;

  private Terms(long[] numbers, BitSet[] slots) {
    this.numbers = numbers;
    this.slots = slots;
  }

  /** The term of a slot; {@link SlotLeases#NO_TERM} for none. */
  long of(int slot) {
    for (int i = 0; i < numbers.length; i++) {
      if (slots[i].get(slot)) {
        return numbers[i];
      }
    }
    return SlotLeases.NO_TERM;
  }

  /** Returns the subset of {@code some} that has no term. */
  BitSet missing(BitSet some) {
    BitSet rest = (BitSet) some.clone();
    Arrays.stream(slots).forEach(rest::andNot);
    return rest;
  }

  /**
   * Returns these terms with one more.
   *
   * @param begun the slots of the new term, which must have no term yet; the set must not be
   *     modified afterwards
   */
  Terms with(long number, BitSet begun) {
    Terms more =
        new Terms(
            Arrays.copyOf(numbers, numbers.length + 1), Arrays.copyOf(slots, slots.length + 1));
    more.numbers[numbers.length] = number;
    more.slots[slots.length] = begun;
    return more;
  }

  Terms without(BitSet ended) {
    if (Arrays.stream(slots).noneMatch(ended::intersects)) {
      return this;
    }
    Terms rest = NONE;
    for (int i = 0; i < numbers.length; i++) {
      BitSet left = (BitSet) slots[i].clone();
      left.andNot(ended);
      rest = left.isEmpty() ? rest : rest.with(numbers[i], left);
    }
    return rest;
  }

  /**
   * Passes each term to {@code action}, with those of its slots that do not have that term in
   * {@code other}.
   */
  void forEachNotIn(Terms other, BiConsumer<Long, BitSet> action) {
    for (int i = 0; i < numbers.length; i++) {
      BitSet differing = (BitSet) slots[i].clone();
      for (int j = 0; j < other.numbers.length; j++) {
        if (other.numbers[j] == numbers[i]) {
          differing.andNot(other.slots[j]);
        }
      }
      if (!differing.isEmpty()) {
        action.accept(numbers[i], differing);
      }
    }
  }

  byte[] encode() {
    byte[][] runs = Arrays.stream(slots).map(SlotRuns::encode).toArray(byte[][]::new);
    int size = 0;
    for (int i = 0; i < numbers.length; i++) {
      size += Varint.sizeOf(numbers[i]) + Varint.sizeOf(runs[i].length) + runs[i].length;
    }
    ByteCursor into = ByteCursor.allocate(size);
    for (int i = 0; i < numbers.length; i++) {
      Varint.write(numbers[i], into);
      Varint.write(runs[i].length, into);
      into.put(runs[i]);
    }
    return into.array();
  }

  /**
   * Decodes terms.
   *
   * @throws IllegalArgumentException if the bytes cannot be decoded
   */
  static Terms decode(byte[] bytes) {
    ByteCursor from = ByteCursor.wrap(bytes);
    Terms terms = NONE;
    BitSet named = new BitSet();
    try {
      while (from.hasRemaining()) {
        long number = Varint.read(from);
        BitSet slots = SlotRuns.decode(Varint.readBytes(from));
        if (number <= 0 || slots.isEmpty() || named.intersects(slots)) {
          throw new IllegalArgumentException("a term has no number or no slots of its own");
        }
        named.or(slots);
        terms = terms.with(number, slots);
      }
    } catch (BufferUnderflowException | StoreException e) {
      throw new IllegalArgumentException("terms are cut off", e);
    }
    return terms;
  }
}
