package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.data.replica.Merges;
import dev.rondo.cluster.data.replica.RangeSource;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.ElementRange;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.OfferCodec;
import dev.rondo.storage.key.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The row of a write that asks a replica to fetch an {@link OfferedClone} from the sender; see
 * {@code cluster/PROTOCOL.md}, "Clones".
 *
 * @param number the id under which the sender serves this copy
 * @param version the version of the new entry
 */
public record CloneOffer(long number, Entry version) {

  private static final byte TAG = (byte) 0x83;
  private static final int HEADER_BYTES = 1 + Long.BYTES;

  public byte[] encode() {
    return new FieldWriter().u8(TAG).i64(number).raw(OfferCodec.encode(version)).done();
  }

  /**
   * Decodes a row; null if it is of another kind.
   *
   * @throws dev.rondo.storage.StoreException CORRUPT when the bytes are malformed
   */
  static @Nullable CloneOffer decode(byte[] row) {
    if (row.length <= HEADER_BYTES || row[0] != TAG) {
      return null;
    }
    FieldReader in = new FieldReader(row);
    var _ = in.u8();
    return new CloneOffer(in.i64(), OfferCodec.decodeRowOrOffer(in.rest()));
  }

  /**
   * Merges the clone into this node's row.
   *
   * @param isFar see {@link RangeSource#isFar}
   */
  public void fetch(
      Replica local, Key key, RangeReading ranges, boolean isFar, Completion<Boolean> done) {
    RangeSource clone =
        new RangeSource() {
          @Override
          public void open(Completion<Entry> opened) {
            opened.success(version);
          }

          @Override
          public void read(List<ElementRange> asked, Completion<List<ElementRange>> answer) {
            ranges.read(asked, answer);
          }

          @Override
          public boolean isFar() {
            return isFar;
          }

          @Override
          public boolean isNew() {
            return true;
          }
        };
    local.merges().mergeRanges(key, clone, version.version(), Merges.NOT_COMPARED, done);
  }

  /** Reads ranges like {@link RangeSource#read}, from a snapshot that its owner keeps open. */
  public interface RangeReading {
    void read(List<ElementRange> asked, Completion<List<ElementRange>> done);
  }
}
