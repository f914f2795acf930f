package dev.rondo.cluster.recovery;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.NodeAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What a node remembers of its contacts with other members. {@code cluster/RECOVERY.md} specifies
 * the bytes. Not thread-safe.
 */
final class ContactHistory {
  private static final int VERSION = 1;
  private static final int ROW_BYTES = 3 * Long.BYTES + 1;

  /** Twice the largest cluster; beyond it, the rows of former members are removed. */
  private static final int MAX_ROWS = 2000;

  /** One other member. */
  static final class Row {
    /** No higher rollback counter was sent to it. */
    long told;

    /** The highest rollback counter that it has sent. */
    long heard;

    /** Whether release 0.1.0 has ended a recovery without its rows. */
    boolean isUnmerged;
  }

  final Map<NodeId, Row> rows = new TreeMap<>();

  /** Where the node listened for other nodes; null in a new history. */
  @Nullable NodeAddress address;

  /** Whether a member has proven that the disk went back, and the recovery has not ended. */
  boolean wentBack;

  Row of(NodeId member) {
    return rows.computeIfAbsent(member, id -> new Row());
  }

  void limitTo(Collection<NodeId> members) {
    if (rows.size() > MAX_ROWS) {
      rows.keySet().retainAll(members);
    }
  }

  byte[] encode() {
    byte[] where =
        address == null ? new byte[0] : address.toString().getBytes(StandardCharsets.UTF_8);
    ByteBuffer out = ByteBuffer.allocate(8 + where.length + rows.size() * ROW_BYTES);
    out.put((byte) VERSION).put(flag(wentBack));
    out.putShort((short) where.length).put(where);
    rows.forEach(
        (id, row) ->
            out.putLong(id.actor()).putLong(row.told).putLong(row.heard).put(flag(row.isUnmerged)));
    return out.putInt(checksum(out.array())).array();
  }

  private static byte flag(boolean isSet) {
    return (byte) (isSet ? 1 : 0);
  }

  private static int checksum(byte[] file) {
    CRC32C crc = new CRC32C();
    crc.update(file, 0, file.length - Integer.BYTES);
    return (int) crc.getValue();
  }

  /**
   * @throws IllegalArgumentException if the bytes are damaged, or of an unknown version
   */
  static ContactHistory decode(byte[] file) {
    int end = file.length - Integer.BYTES;
    if (end <= 0 || ByteBuffer.wrap(file).getInt(end) != checksum(file) || file[0] != VERSION) {
      throw new IllegalArgumentException("a wrong checksum or version");
    }
    ByteBuffer in = ByteBuffer.wrap(file, 1, end - 1);
    ContactHistory history = new ContactHistory();
    try {
      history.wentBack = in.get() != 0;
      byte[] where = new byte[Short.toUnsignedInt(in.getShort())];
      in.get(where);
      history.address =
          where.length == 0 ? null : NodeAddress.parse(new String(where, StandardCharsets.UTF_8));
      while (in.hasRemaining()) {
        Row row = history.of(new NodeId(in.getLong()));
        row.told = in.getLong();
        row.heard = in.getLong();
        row.isUnmerged = in.get() != 0;
      }
    } catch (BufferUnderflowException tooShort) {
      throw new IllegalArgumentException("it is cut short", tooShort);
    }
    return history;
  }
}
