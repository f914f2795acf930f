package dev.rondo.cluster.data.undo;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.undo.FlushedCopy.Chunk;
import dev.rondo.cluster.data.undo.FlushedCopy.FlushedKey;
import dev.rondo.cluster.data.undo.FlushedCopy.Version;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.storage.entry.OfferCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.StoreTransaction.Held;
import java.util.List;

/**
 * Encodes and decodes the contents of the undo's messages, as {@code cluster/UNDO.md} specifies.
 * Malformed bytes give an unchecked exception. Pure.
 */
final class UndoCodec {
  private static final int VERSION = 1;
  private static final int MAX_ITEMS = 1 << 20;

  /** What a request asks for. The order is part of the protocol. */
  enum Operation {
    LIST,
    SCAN,
    READ,
    STEP
  }

  /** The arguments of SCAN and STEP. */
  record Range(UndoScope scope, long cursor, int lastSlot) {}

  private UndoCodec() {}

  @SuppressWarnings("EnumOrdinal") // the order is part of the protocol
  private static FieldWriter begin(Operation operation) {
    return new FieldWriter().u8(VERSION).u8(operation.ordinal());
  }

  static Operation operation(FieldReader in) {
    in.expectVersion(VERSION);
    return in.oneOf(List.of(Operation.values()));
  }

  static byte[] listRequest() {
    return begin(Operation.LIST).done();
  }

  static byte[] request(Operation operation, Range range) {
    UndoScope scope = range.scope();
    FieldWriter out = begin(operation).i64(scope.since()).i64(scope.until());
    out.i64(scope.databases()).flag(scope.isForced());
    return out.i64(range.cursor()).u16(range.lastSlot()).done();
  }

  static Range range(FieldReader in) {
    Range range =
        new Range(new UndoScope(in.i64(), in.i64(), in.i64(), in.flag()), in.i64(), in.u16());
    if (range.lastSlot() >= Slots.COUNT
        || range.cursor() < 0
        || range.cursor() >= ScanChunk.cursorAt(range.lastSlot() + 1, 0)) {
      throw new MalformedMessageException("an empty range of slots");
    }
    return range;
  }

  static byte[] readRequest(List<FlushedKey> keys) {
    FieldWriter out = begin(Operation.READ);
    return out.list(keys, name -> write(name, out)).done();
  }

  static List<FlushedKey> keys(FieldReader in) {
    return in.list(Long.BYTES, MAX_ITEMS, () -> key(in));
  }

  private static FieldWriter write(FlushedKey name, FieldWriter out) {
    return out.i64(name.time()).key(name.key());
  }

  private static FlushedKey key(FieldReader in) {
    return new FlushedKey(in.i64(), new Key(in.u8(), in.bytes(Integer.MAX_VALUE)));
  }

  static byte[] encodeFlushes(List<RetainedFlush> flushes) {
    FieldWriter out = new FieldWriter();
    return out.list(
            flushes,
            each ->
                out.i64(each.time())
                    .i64(each.until())
                    .i64(each.databases())
                    .i64(each.keys())
                    .i64(each.bytes())
                    .i64(each.expiresMillis()))
        .done();
  }

  static List<RetainedFlush> flushes(FieldReader in) {
    return in.list(
        Long.BYTES,
        MAX_ITEMS,
        () -> new RetainedFlush(in.i64(), in.i64(), in.i64(), in.i64(), in.i64(), in.i64()));
  }

  static byte[] encode(Chunk chunk) {
    FieldWriter out = new FieldWriter().flag(chunk.isComplete()).i64(chunk.nextCursor());
    out.list(chunk.rows(), row -> write(row.name(), out).bytes(OfferCodec.encode(row.entry())));
    if (!chunk.formerReplicas().isEmpty()) {
      out.list(chunk.formerReplicas(), node -> out.i64(node.actor()));
    }
    return out.done();
  }

  static Chunk chunk(FieldReader in) {
    return new Chunk(
        in.flag(),
        in.i64(),
        in.list(
            Long.BYTES,
            MAX_ITEMS,
            () -> new Version(key(in), OfferCodec.decodeRowOrOffer(in.bytes(Integer.MAX_VALUE)))),
        in.remaining() == 0
            ? List.of()
            : in.list(Long.BYTES, MAX_ITEMS, () -> new NodeId(in.i64())));
  }

  /**
   * @param rows encoded entries; empty for one that cannot be sent
   */
  static byte[] encodeRows(List<byte[]> rows) {
    FieldWriter out = new FieldWriter();
    return out.list(rows, out::bytes).done();
  }

  static List<Held> rows(FieldReader in) {
    return in.list(
        1,
        MAX_ITEMS,
        () -> {
          byte[] row = in.bytes(Integer.MAX_VALUE);
          return Held.of(row.length == 0 ? null : OfferCodec.decodeRowOrOffer(row));
        });
  }

  static byte[] encode(UndoProgress progress) {
    FieldWriter out = new FieldWriter().i64(progress.nextCursor());
    return out.list(progress.keys(), out::varint).done();
  }

  static UndoProgress progress(FieldReader in) {
    return new UndoProgress(in.i64(), in.list(1, MAX_ITEMS, in::varint));
  }
}
