package dev.rondo.server.routing.peer;

import dev.rondo.cluster.network.transport.FieldWriter;
import java.util.BitSet;
import java.util.List;

/**
 * The numbers of keys in some slots.
 *
 * @param sizes one for each of the slots, in their order
 */
public record SlotSizes(BitSet slots, List<Integer> sizes) {
  public byte[] encode() {
    FieldWriter out = ForwardReplyCodec.begin().bytes(slots.toByteArray());
    sizes.forEach(out::varint);
    return out.done();
  }

  public static SlotSizes decode(byte[] bytes) {
    return ForwardReplyCodec.decode(
        bytes,
        in -> {
          BitSet slots = RequestReader.slots(in);
          return new SlotSizes(
              slots, slots.stream().mapToObj(_ -> in.varint(Integer.MAX_VALUE)).toList());
        });
  }
}
