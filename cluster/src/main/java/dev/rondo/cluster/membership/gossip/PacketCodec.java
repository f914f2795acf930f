package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.network.transport.Declarations;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.cluster.network.transport.NodeAddress;

/** Packets as bytes, format 1; specified in {@code cluster/GOSSIP.md}. */
final class PacketCodec {
  /** The longest packet; see {@link SharedState#MAX_BYTES}. */
  static final int MAX_PACKET_BYTES = 64 * 1024;

  /** Bytes of a digest's row. */
  static final int ROW_BYTES = 8 + 8 + 8 + 4;

  /** Bytes of a delta without its reports. */
  static final int DELTA_HEAD_BYTES = 2 + 2;

  private static final byte FORMAT = 1;
  private static final Declarations<GossipPacket, FieldReader> KINDS =
      new Declarations<>(GossipPacket.class);

  private PacketCodec() {}

  /** Bytes of a digest without its rows. */
  static int digestHeadBytes(NodeAddress sender) {
    return 2 + 1 + ReportCodec.addressBytes(sender) + 16 + 2;
  }

  static byte[] encode(GossipPacket packet) {
    byte[] bytes = KINDS.of(packet).write(packet, new FieldWriter().u8(FORMAT)).done();
    if (bytes.length > MAX_PACKET_BYTES) {
      throw new IllegalArgumentException("a packet of " + bytes.length + " bytes");
    }
    return bytes;
  }

  /**
   * Decodes a packet. Allocates at most a small multiple of its size.
   *
   * @throws MalformedMessageException when it is malformed or of another format
   */
  static GossipPacket decode(byte[] packet) {
    if (packet.length > MAX_PACKET_BYTES) {
      throw new MalformedMessageException("a packet of " + packet.length + " bytes");
    }
    FieldReader in = new FieldReader(packet);
    in.expectVersion(FORMAT);
    try {
      GossipPacket decoded = KINDS.get(in.u8()).reader().apply(in);
      in.end();
      return decoded;
    } catch (IllegalArgumentException e) {
      throw new MalformedMessageException("a packet has invalid values: " + e.getMessage());
    }
  }
}
