package dev.rondo.storage.engine;

import dev.rondo.storage.store.StoreSettings.Fsync;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.MetaRows;
import dev.rondo.storage.table.Table;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a store may have lost committed writes, and remembers that in the table. See
 * {@code storage/FORMAT.md}, "Lost writes". Thread-safe.
 */
final class LostWrites {
  private static final Logger LOG = LoggerFactory.getLogger(LostWrites.class);

  private final Table table;
  private final Machine machine;
  private final byte[] bootId;
  private volatile boolean isPossible;

  /** Whether the disk says that this run commits without forcing. */
  private volatile boolean allowsUnforced;

  /** Judges the last run, and notes this one. The table must be flushed before the first commit. */
  LostWrites(Table table, Machine machine, Fsync fsync) {
    this.table = table;
    this.machine = machine;
    this.bootId = machine.bootId().getBytes(StandardCharsets.US_ASCII);
    this.isPossible = table.get(Family.META, MetaRows.LOST) != null;
    byte[] lastBootId = table.get(Family.META, MetaRows.UNFORCED);
    if (lastBootId != null && (bootId.length == 0 || !Arrays.equals(lastBootId, bootId))) {
      note("the node was not shut down, and the machine may have restarted since");
    } else if (lastBootId != null && machine.needsWitness() && machine.witnessed() == 0) {
      note("the node was not shut down, and its directory may be an earlier copy");
    }
    allowsUnforced = fsync != Fsync.ALWAYS;
    if (allowsUnforced || machine.needsWitness()) {
      table.put(Family.META, MetaRows.UNFORCED, bootId);
    } else {
      noteAllForced();
    }
  }

  /** The log was read up to its end. */
  void checkLog(long end) {
    if (end < machine.witnessed()) {
      note("the log is shorter than it was");
    }
  }

  /** Notes on the disk that writes may be missing. */
  void note(String reason) {
    LOG.warn("acknowledged writes may be missing on this node: {}", reason);
    table.put(Family.META, MetaRows.LOST, new byte[0]);
    table.flush();
    isPossible = true;
  }

  /** The log has grown; called before the commit is reported. */
  void logged(long end) {
    machine.witness(end);
  }

  boolean isPossible() {
    return isPossible;
  }

  /** The missing writes are back, and on the disk. */
  void clear() {
    table.write(batch -> batch.delete(Family.META, MetaRows.LOST));
    table.flush();
    isPossible = false;
  }

  /** Whether commits may be reported before they are forced. */
  boolean allowsUnforced() {
    return allowsUnforced;
  }

  /** Makes {@link #allowsUnforced} true; waits for the disk. */
  void allowUnforced() {
    table.put(Family.META, MetaRows.UNFORCED, bootId);
    table.flush();
    allowsUnforced = true;
  }

  /** All commits are forced, and later ones will be; takes effect with the table's next flush. */
  void noteAllForced() {
    table.write(batch -> batch.delete(Family.META, MetaRows.UNFORCED));
  }
}
