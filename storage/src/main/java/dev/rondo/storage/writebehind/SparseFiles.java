package dev.rondo.storage.writebehind;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.entry.Body;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the files of the body log in which few bodies are left, and where these are. It is given
 * the body of each head. Not thread-safe.
 */
final class SparseFiles {

  /** So many bodies are remembered, with 16 bytes each. Files with further ones have to wait. */
  static final int MAX_BODIES = 1 << 20;

  /** A file with its live bodies. */
  static final class Sparse {
    final BodyLog.Segment segment;

    /** Whether its bodies are to be compressed anew, however many are live. */
    final boolean isRewritten;

    /** The offset of each body, and then its index in {@link #details}; 32 bits each. */
    private long[] bodies = {};

    /** The hash of a body's key, and then its length. */
    private long[] details = {};

    private int count;
    private long liveBytes;
    private long savedBytes;

    /** Whether its bodies are not remembered. */
    private boolean isSkipped;

    private Sparse(BodyLog.Segment segment, boolean isRewritten) {
      this.isRewritten = isRewritten;
      this.segment = segment;
    }

    int count() {
      return count;
    }

    long position(int index) {
      return segment.start() + (bodies[index] >>> Integer.SIZE);
    }

    int length(int index) {
      return (int) details[(int) bodies[index]];
    }

    int rowHash(int index) {
      return (int) (details[(int) bodies[index]] >>> Integer.SIZE);
    }

    private void resize(int capacity) {
      bodies = Arrays.copyOf(bodies, capacity);
      details = Arrays.copyOf(details, capacity);
    }

    private double share() {
      return (double) liveBytes / Math.max(1, segment.bytes());
    }

    long garbageBytes() {
      return segment.bytes() - liveBytes;
    }
  }

  private final long[] starts;
  private final Sparse[] files;
  private final double maxShare;
  private int remembered;

  /**
   * @param segments ascending
   * @param maxShare a file is sparse if at most this share of it is live
   * @param rewritten the files that count as sparse in any case
   */
  SparseFiles(
      List<BodyLog.Segment> segments, double maxShare, Predicate<BodyLog.Segment> rewritten) {
    this.starts = segments.stream().mapToLong(BodyLog.Segment::start).toArray();
    this.files =
        segments.stream()
            .map(each -> new Sparse(each, rewritten.test(each)))
            .toArray(Sparse[]::new);
    this.maxShare = maxShare;
  }

  /**
   * A head refers to a body of the log, which may be in a later file.
   *
   * @param rowHash see {@link BodyMover#rowHashOf}
   */
  void add(Body body, IntSupplier rowHash) {
    int found = Arrays.binarySearch(starts, body.id());
    int index = found >= 0 ? found : -found - 2;
    if (index < 0) {
      return;
    }
    Sparse file = files[index];
    long offset = body.id() - starts[index];
    if (offset >= file.segment.bytes()) {
      return;
    }
    file.liveBytes += body.recordBytes();
    file.savedBytes += body.savedBytes();
    boolean isDense = file.share() > maxShare && !file.isRewritten;
    // one file of well compressed bodies may have more, and would wait forever
    boolean mustWait =
        remembered >= MAX_BODIES && (file.count < remembered || file.savedBytes == 0);
    if (!file.isSkipped && (isDense || mustWait)) {
      remembered -= file.count;
      file.resize(0);
      file.isSkipped = true;
    }
    if (file.isSkipped) {
      return;
    }
    if (file.count == file.bodies.length) {
      file.resize(Math.max(8, file.count + file.count / 2));
    }
    file.bodies[file.count] = offset << Integer.SIZE | file.count;
    file.details[file.count++] = (long) rowHash.getAsInt() << Integer.SIZE | body.recordBytes();
    remembered++;
  }

  /** The garbage in all files. */
  long garbageBytes() {
    return Stream.of(files).mapToLong(Sparse::garbageBytes).sum();
  }

  /** The garbage in the files that are not sparse. */
  long denseGarbageBytes() {
    return Stream.of(files)
        .filter(file -> file.share() > maxShare)
        .mapToLong(Sparse::garbageBytes)
        .sum();
  }

  /**
   * The sparse files, the emptiest first, each with its bodies in their order.
   *
   * @param maxLiveBytes of all of them
   */
  List<Sparse> emptiest(long maxLiveBytes) {
    List<Sparse> chosen = new ArrayList<>();
    long left = maxLiveBytes;
    for (Sparse file :
        Stream.of(files).sorted(Comparator.comparingDouble(Sparse::share)).toList()) {
      long movedBytes = file.liveBytes + (file.isRewritten ? file.savedBytes : 0);
      if (!file.isSkipped && movedBytes <= left) {
        left -= movedBytes;
        Arrays.sort(file.bodies, 0, file.count);
        chosen.add(file);
      }
    }
    return chosen;
  }
}
