package dev.rondo.storage.log;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that reserves disk space. When the disk is full it is deleted, so that the log can still
 * record deletions, which free more space. Thread-safe.
 */
public final class DiskReserve {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
  private static final String NAME = "RESERVE";
  private static final int CHUNK_BYTES = 1 << 20;

  private final Path file;
  private final long bytes;
  private volatile boolean held;

  /**
   * @param bytes how much to keep; 0 for nothing
   */
  public DiskReserve(Path directory, long bytes) {
    this.file = directory.resolve(NAME);
    this.bytes = bytes;
  }

  /**
   * Reserves the space by writing the whole file, unless it is already reserved. Call this only
   * when the disk has plenty of free space.
   */
  public synchronized void take() {
    if (held || bytes == 0) {
      return;
    }
    if (file.toFile().length() == bytes) {
      held = true; // since the last start
      return;
    }
    try (OutputStream out = Files.newOutputStream(file)) {
      byte[] chunk = new byte[CHUNK_BYTES];
      for (long done = 0; done < bytes; done += chunk.length) {
        out.write(chunk, 0, (int) Math.min(chunk.length, bytes - done));
      }
      held = true;
    } catch (IOException e) {
      LOG.warn("cannot reserve disk space for deletions: {}", e.toString());
      release();
    }
  }

  /** A write to the disk. */
  public interface Write {
    void run() throws IOException;
  }

  /** Runs a write. If it fails, releases the reserve and retries the write once. */
  public void write(Write write) throws IOException {
    try {
      write.run();
    } catch (IOException e) {
      if (!release()) {
        throw e;
      }
      LOG.warn("the disk is full; deletions continue in the space that was reserved for them");
      write.run();
    }
  }

  /** Releases the reserved space; false if none was reserved. */
  public synchronized boolean release() {
    boolean hadRoom = held;
    held = false;
    try {
      return Files.deleteIfExists(file) && hadRoom;
    } catch (IOException e) {
      LOG.warn("the reserved disk space cannot be released", e);
      return false;
    }
  }

  /** Whether additions have to be refused because the room is needed for deletions. */
  public boolean isMissing() {
    return bytes > 0 && !held;
  }

  /** The size of the reserve. */
  public long bytes() {
    return bytes;
  }
}
