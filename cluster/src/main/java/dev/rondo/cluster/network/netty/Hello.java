package dev.rondo.cluster.network.netty;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.NodeAddress;
import java.util.List;

/**
 * The first packet of each side. Its form is the same in all versions: minVersion(1) maxVersion(1)
 * node(8) class(1) nonce(32) nameLength(1) name hostLength(1) host port(2), and what later versions
 * add.
 *
 * @param nonce 32 random bytes, so that a proof is valid once
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Hello(
    int minVersion,
    int maxVersion,
    NodeId node,
    ConnectionClass connectionClass,
    byte[] nonce,
    String clusterName,
    NodeAddress address) {
  static final int NONCE_BYTES = 32;
  static final int MAX_TEXT_BYTES = 255;
  private static final List<ConnectionClass> CLASSES = List.of(ConnectionClass.values());

  byte[] encode() {
    byte[] name = clusterName.getBytes(UTF_8);
    byte[] host = address.host().getBytes(UTF_8);
    FieldWriter out = new FieldWriter().u8(minVersion).u8(maxVersion).i64(node.actor());
    out.u8(CLASSES.indexOf(connectionClass)).raw(nonce).u8(name.length).raw(name);
    return out.u8(host.length).raw(host).u16(address.port()).done();
  }

  /**
   * Decodes what {@link #encode} wrote.
   *
   * @throws IllegalArgumentException when it is malformed
   */
  static Hello decode(byte[] bytes) {
    FieldReader in = new FieldReader(bytes);
    return new Hello(
        in.u8(),
        in.u8(),
        new NodeId(in.i64()),
        in.oneOf(CLASSES),
        in.raw(NONCE_BYTES),
        text(in),
        new NodeAddress(text(in), in.u16()));
  }

  private static String text(FieldReader in) {
    return new String(in.raw(in.u8()), UTF_8);
  }
}
