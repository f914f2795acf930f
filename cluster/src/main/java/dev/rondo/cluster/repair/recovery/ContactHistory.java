package dev.rondo.cluster.repair.recovery;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.storage.bytes.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a node remembers of its contacts with other members. {@code cluster/RECOVERY.md} specifies
 * the bytes. Not thread-safe.
 */
final class ContactHistory {
  private static final int VERSION = 1;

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
    return rows.computeIfAbsent(member, _ -> new Row());
  }

  void limitTo(Collection<NodeId> members) {
    if (rows.size() > MAX_ROWS) {
      rows.keySet().retainAll(members);
    }
  }

  byte[] encode() {
    byte[] where =
        address == null ? new byte[0] : address.toString().getBytes(StandardCharsets.UTF_8);
    FieldWriter out = new FieldWriter().u8(VERSION).flag(wentBack).u16(where.length).raw(where);
    rows.forEach(
        (id, row) -> out.i64(id.actor()).i64(row.told).i64(row.heard).flag(row.isUnmerged));
    byte[] fields = out.done();
    return new FieldWriter().raw(fields).i32(Hashes.crc32c(fields, 0, fields.length)).done();
  }

  /**
   * @throws IllegalArgumentException if the bytes are damaged, or of an unknown version
   */
  static ContactHistory decode(byte[] file) {
    FieldReader whole = new FieldReader(file);
    byte[] fields = whole.raw(file.length - Integer.BYTES);
    if (whole.i32() != Hashes.crc32c(fields, 0, fields.length)) {
      throw new IllegalArgumentException("a wrong checksum");
    }
    FieldReader in = new FieldReader(fields);
    in.expectVersion(VERSION);
    ContactHistory history = new ContactHistory();
    history.wentBack = in.flag();
    byte[] where = in.raw(in.u16());
    history.address =
        where.length == 0 ? null : NodeAddress.parse(new String(where, StandardCharsets.UTF_8));
    while (in.remaining() > 0) {
      Row row = history.of(new NodeId(in.i64()));
      row.told = in.i64();
      row.heard = in.i64();
      row.isUnmerged = in.flag();
    }
    return history;
  }
}
