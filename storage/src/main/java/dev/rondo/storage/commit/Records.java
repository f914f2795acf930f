package dev.rondo.storage.commit;

import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.log.Frame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the log gets of a batch, in order. Small changes of rows are encoded when they are made:
 * outside the locks of the batch and the commit, and while they are in the processor's cache. Other
 * operations wait as they are. Not thread-safe.
 */
public final class Records {

  private static final int MAX_RUN_BYTES = 64 << 10;

  /** Encoded records, and the operation that follows them, if any. */
  private static final class Run {
    final ByteBuffer bytes;
    @Nullable BatchOperation then;

    Run(int capacity) {
      this.bytes = ByteBuffer.allocate(capacity);
    }
  }

  private final List<Run> runs = new ArrayList<>();
  private final int expectedBytes;
  private int encodedBytes;
  private int values;
  private int valueBytes;

  /**
   * @param expectedBytes about how many will be encoded
   */
  Records(int expectedBytes) {
    this.expectedBytes = expectedBytes;
  }

  int encodedBytes() {
    return encodedBytes;
  }

  /** How many records have a {@linkplain RowChange#value value}, which replay only copies. */
  public int values() {
    return values;
  }

  /** The length of those records. */
  public int valueBytes() {
    return valueBytes;
  }

  /** Adds the record in a frame. */
  void add(Frame encoded) {
    encoded.copyContents(runWithRoom(encoded.contentBytes()).bytes);
    encodedBytes += encoded.contentBytes();
  }

  /** Adds the record of a change that {@linkplain RowChange#hasValue has a value}. */
  void addValue(RowChange change) {
    int length = LogCodec.sizeOfValue(change);
    LogCodec.encodeValue(change, runWithRoom(length).bytes);
    encodedBytes += length;
    valueBytes += length;
    values++;
  }

  void add(BatchOperation operation) {
    runWithRoom(0).then = operation;
  }

  private Run runWithRoom(int length) {
    Run last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
    if (last == null || last.then != null || length > last.bytes.remaining()) {
      // runs between other operations are short, unless they prove otherwise
      int wanted = last == null ? expectedBytes : 2 * last.bytes.position();
      last = new Run(Math.max(length, Math.min(MAX_RUN_BYTES, wanted)));
      runs.add(last);
    }
    return last;
  }

  /** The number of its parts. */
  int parts() {
    return runs.size();
  }

  /** The operation at the end of a part; null for none. */
  @Nullable BatchOperation endOf(int part) {
    return runs.get(part).then;
  }

  /** Encodes the parts from one to another, which is not included. */
  void encode(int from, int to, Frame into) {
    for (Run run : runs.subList(from, to)) {
      int length = run.bytes.position();
      into.room(length).put(run.bytes.array(), 0, length);
      if (run.then != null) {
        LogCodec.encode(run.then, into);
      }
    }
  }

  /** Passes the operations that were not encoded: all but small changes of rows without a tree. */
  public void forEachOther(Consumer<BatchOperation> each) {
    for (Run run : runs) {
      if (run.then != null) {
        each.accept(run.then);
      }
    }
  }
}
