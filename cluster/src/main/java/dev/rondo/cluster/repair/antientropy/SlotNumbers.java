package dev.rondo.cluster.repair.antientropy;

import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import java.util.BitSet;

/** Encodes numbers of slots: 2 bytes each, ascending. */
final class SlotNumbers {
  private SlotNumbers() {}

  static byte[] encode(BitSet slots) {
    FieldWriter out = new FieldWriter();
    slots.stream().forEach(out::u16);
    return out.done();
  }

  /** Decodes slots; a last odd byte is ignored. */
  static BitSet decode(byte[] bytes) {
    FieldReader from = new FieldReader(bytes);
    BitSet slots = new BitSet();
    while (from.remaining() >= Short.BYTES) {
      slots.set(from.u16());
    }
    return slots;
  }
}
