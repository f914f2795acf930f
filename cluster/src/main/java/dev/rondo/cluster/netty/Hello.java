package dev.rondo.cluster.netty;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.NodeAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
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
    ByteBuffer out = ByteBuffer.allocate(47 + name.length + host.length);
    out.put((byte) minVersion).put((byte) maxVersion).putLong(node.actor());
    out.put((byte) CLASSES.indexOf(connectionClass)).put(nonce);
    out.put((byte) name.length).put(name);
    out.put((byte) host.length).put(host);
    return out.putShort((short) address.port()).array();
  }

  /**
   * Decodes what {@link #encode} wrote.
   *
   * @throws IllegalArgumentException when it is malformed
   */
  static Hello decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      int minVersion = in.get() & 0xFF;
      int maxVersion = in.get() & 0xFF;
      NodeId node = new NodeId(in.getLong());
      ConnectionClass connectionClass = connectionClass(in.get());
      byte[] nonce = new byte[NONCE_BYTES];
      in.get(nonce);
      String name = text(in);
      String host = text(in);
      NodeAddress address = new NodeAddress(host, in.getShort() & 0xFFFF);
      return new Hello(minVersion, maxVersion, node, connectionClass, nonce, name, address);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a hello is cut short", e);
    }
  }

  private static String text(ByteBuffer in) {
    byte[] bytes = new byte[in.get() & 0xFF];
    in.get(bytes);
    return new String(bytes, UTF_8);
  }

  private static ConnectionClass connectionClass(int number) {
    if (number < 0 || number >= CLASSES.size()) {
      throw new IllegalArgumentException("unknown connection class " + number);
    }
    return CLASSES.get(number);
  }
}
