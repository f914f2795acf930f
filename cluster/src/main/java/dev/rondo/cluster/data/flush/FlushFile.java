package dev.rondo.cluster.data.flush;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.storage.Done;
import dev.rondo.storage.store.Store;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code FLUSH}: the hybrid time from which on this node may lack a flush. It is cleared
 * only after a quiet time, so a series of flushes waits for the disk once. Thread-safe.
 */
final class FlushFile {
  private static final Logger LOG = LoggerFactory.getLogger(FlushFile.class);
  private static final byte VERSION = 1;
  private static final int BYTES = 1 + Long.BYTES;

  private final StateFile file;
  private final Store store;

  @GuardedBy("this")
  private long wanted;

  @GuardedBy("this")
  private long saved;

  @GuardedBy("this")
  private boolean isSaving;

  @GuardedBy("this")
  private final List<Runnable> waiting = new ArrayList<>();

  /**
   * @param store has the threads that may wait for the disk
   */
  FlushFile(StateFile file, Store store) {
    this.file = file;
    this.store = store;
    byte[] bytes = file.load();
    this.saved = bytes == null ? 0 : decode(bytes);
    this.wanted = saved;
  }

  static byte[] encode(long openSince) {
    return new FieldWriter().u8(VERSION).i64(openSince).done();
  }

  static long decode(byte[] bytes) {
    FieldReader in = new FieldReader(bytes);
    if (bytes.length != BYTES || in.u8() != VERSION) {
      LOG.warn("the file FLUSH is corrupt, so this node cannot finish an interrupted flush");
      return 0;
    }
    return in.i64();
  }

  /** The time in the file; 0 for none. */
  synchronized long openSince() {
    return wanted;
  }

  /** Stores a time, unless the file has an earlier one, and then runs a task. */
  void open(long since, Runnable next) {
    synchronized (this) {
      wanted = wanted == 0 ? since : wanted;
      waiting.add(next);
    }
    save();
  }

  /** Notes that no flush is unfinished. */
  void clear() {
    synchronized (this) {
      wanted = 0;
    }
    save();
  }

  private void save() {
    nextSteps().forEach(Runnable::run);
  }

  /** The write of the file if it is outdated, and otherwise the tasks that have waited for it. */
  private synchronized List<Runnable> nextSteps() {
    if (isSaving) {
      return List.of();
    }
    if (wanted != saved) {
      isSaving = true;
      long since = wanted;
      return List.of(() -> write(since));
    }
    List<Runnable> ready = List.copyOf(waiting);
    waiting.clear();
    return ready;
  }

  private void write(long since) {
    store.execute(
        () -> {
          file.save(encode(since));
          return Done.DONE;
        },
        Completions.of(
            _ -> written(since),
            cause -> {
              // a flush must work on a full disk, because it makes room
              LOG.warn("the file FLUSH cannot be saved", cause);
              written(since);
            }));
  }

  private void written(long since) {
    synchronized (this) {
      saved = since;
      isSaving = false;
    }
    save();
  }
}
