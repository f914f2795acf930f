package dev.rondo.cluster.antientropy;

import java.nio.ByteBuffer;
import java.util.BitSet;

/** Encodes numbers of slots: 2 bytes each, ascending. */
final class SlotNumbers {
  private SlotNumbers() {}

  static byte[] encode(BitSet slots) {
    ByteBuffer into = ByteBuffer.allocate(slots.cardinality() * Short.BYTES);
    slots.stream().forEach(slot -> into.putShort((short) slot));
    return into.array();
  }

  /** Decodes slots; a last odd byte is ignored. */
  static BitSet decode(byte[] bytes) {
    ByteBuffer from = ByteBuffer.wrap(bytes);
    BitSet slots = new BitSet();
    while (from.remaining() >= Short.BYTES) {
      slots.set(from.getShort() & 0xFFFF);
    }
    return slots;
  }
}
