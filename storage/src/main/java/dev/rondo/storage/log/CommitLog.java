package dev.rondo.storage.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.Hashes;
import dev.rondo.storage.files.Directories;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log on the disk. Each file is named by the position at which it begins.
 *
 * <p>Safe for use by many threads. Appends go on while the log is fsynced.
 */
public final class CommitLog implements Log {
  private static final Logger LOG = LoggerFactory.getLogger(CommitLog.class);

  /** "RLOG". */
  static final int MAGIC = 0x524C4F47;

  static final byte VERSION = 1;

  /** Magic, version, position, how far the log was on the disk, checksum. */
  static final int FILE_HEADER_BYTES = 4 + 1 + 8 + 8 + 4;

  private static final String ENDING = ".log";

  /**
   * The least unsynced data for which a new file is begun before an fsync. An fsync of less delays
   * appends too little to be worth another file.
   */
  static final int MIN_ROLLED_BYTES = 256 << 10;

  /** The size of a probe: more than a block of the file system, so that the disk must find room. */
  private static final int PROBE_BYTES = 8 << 10;

  private final Path directory;
  private final Inventory inventory;
  private final LogFile.Factory files;
  private final DiskReserve reserve;

  /** Held while a frame is appended or a file is begun. */
  private final Object appending = new Object();

  private volatile @Nullable Thread lastAppender;

  /**
   * Never held during disk I/O. The current file and its positions change under this lock and
   * {@link #appending}, so either is enough to read them. Only {@link #close} takes this lock
   * alone.
   */
  private final Object lock = new Object();

  private @Nullable LogFile current;

  /** Files that were ended and are not on the disk yet. */
  @GuardedBy("lock")
  private final List<LogFile> ended = new ArrayList<>();

  /** Where the current file begins. */
  private long begin;

  /** Where the next frame goes. */
  private long end;

  @GuardedBy("lock")
  private long forced;

  /** Held during an fsync, so that only one thread syncs and closes a file that was ended. */
  private final Object forcing = new Object();

  /** Why an fsync of the log failed; null if none has. */
  @GuardedBy("forcing")
  private @Nullable IOException forceFailure;

  /**
   * Whether a failed append may have left a part of a frame after {@link #end}. Guarded by {@link
   * #appending}.
   */
  private boolean torn;

  private CommitLog(
      Path directory, Inventory inventory, LogFile.Factory files, DiskReserve reserve, long end) {
    this.directory = directory;
    this.inventory = inventory;
    this.files = files;
    this.reserve = reserve;
    this.begin = end;
    this.end = end;
    this.forced = end;
  }

  /**
   * Continues a log in a new file.
   *
   * @param directory made when it is missing
   * @param reserve room that is given back when the disk is full
   * @param end the end of the log as {@link LogReader} found it; 0 for a new one
   */
  public static CommitLog open(
      Path directory, Inventory inventory, LogFile.Factory files, DiskReserve reserve, long end) {
    try {
      DurableFiles.createDirectories(directory);
      CommitLog log = new CommitLog(directory, inventory, files, reserve, end);
      log.beginFile();
      files(directory).forEach(inventory::addLater);
      inventory.forceNames(directory);
      return log;
    } catch (IOException e) {
      throw StoreException.cannot("begin a log in " + directory, e);
    }
  }

  static Path file(Path directory, long position) {
    return directory.resolve("%016x%s".formatted(position, ENDING));
  }

  /** The files of a log, the oldest first. */
  public static List<Path> files(Path directory) throws IOException {
    return positions(directory).stream().map(position -> file(directory, position)).toList();
  }

  /** The positions at which the files of a directory begin, ascending. */
  static List<Long> positions(Path directory) throws IOException {
    return Directories.list(directory).stream()
        .map(path -> path.getFileName().toString())
        .filter(name -> name.matches("[0-9a-f]{16}\\" + ENDING))
        .map(name -> Long.parseLong(name.substring(0, 16), 16))
        .sorted()
        .toList();
  }

  @Override
  public void append(LogFrame frame) {
    int size = frame.sizeBytes();
    byte[] bytes = frame.complete(forcedUpTo());
    append(size, file -> file.append(bytes, 0, size));
  }

  @Override
  public void append(Consumer<LogFrame> contents) {
    PartedFrame counted = new PartedFrame((_, _) -> {});
    contents.accept(counted);
    long size = counted.end();
    long contentBytes = size - LogFrame.HEADER_BYTES - LogFrame.CHECKSUM_BYTES;
    long forcedBefore = forcedUpTo();
    append(
        size,
        file -> {
          PartedFrame frame = new PartedFrame((bytes, length) -> file.append(bytes, 0, length));
          frame.begin(contentBytes, forcedBefore);
          contents.accept(frame);
          frame.end();
        });
  }

  private void append(long size, Appending frame) {
    synchronized (appending) {
      lastAppender = Thread.currentThread();
      try {
        reserve.write(() -> write(frame));
      } catch (IOException e) {
        throw StoreException.io("the log cannot be written: " + e.getMessage(), e);
      }
      synchronized (lock) {
        end += size;
      }
    }
  }

  /**
   * Checks that the disk accepts writes: appends some bytes, and removes them. After a crash they
   * look like a part of a frame.
   *
   * @throws StoreException when they cannot be written
   */
  @Override
  public void probe() {
    append(
        0,
        file -> {
          file.append(new byte[PROBE_BYTES], 0, PROBE_BYTES);
          file.truncate(end - begin);
        });
  }

  /** An operation that appends to a file. */
  private interface Appending {
    void to(LogFile file) throws IOException;
  }

  private void write(Appending frame) throws IOException {
    LogFile file;
    synchronized (lock) {
      file = writable();
    }
    if (torn) {
      file.truncate(end - begin);
    }
    torn = true;
    try {
      frame.to(file);
      torn = false;
    } catch (UncheckedIOException e) {
      cutTorn(file);
      throw e.getCause();
    } catch (IOException e) {
      cutTorn(file);
      throw e;
    }
  }

  /** Truncates a partly written frame now if possible, and otherwise before the next append. */
  private void cutTorn(LogFile file) {
    try {
      file.truncate(end - begin);
      torn = false;
    } catch (IOException e) {
      LOG.debug("a part of a frame stays at the end of the log for now", e);
    }
  }

  private LogFile writable() {
    LogFile file = current;
    if (file == null) {
      throw StoreException.closed();
    }
    return file;
  }

  @Override
  public long roll() {
    try {
      synchronized (appending) {
        if (end > begin + FILE_HEADER_BYTES) {
          LogFile old = writable();
          if (torn) {
            old.truncate(end - begin);
            torn = false;
          }
          reserve.write(this::beginFile);
        }
        return begin;
      }
    } catch (IOException e) {
      throw StoreException.io("cannot begin a new file of the log: " + e.getMessage(), e);
    }
  }

  private void beginFile() throws IOException {
    LogFile file = files.create(file(directory, end));
    byte[] header = header(end, forcedUpTo());
    try {
      file.append(header, 0, header.length);
    } catch (IOException e) {
      file.close();
      Files.deleteIfExists(file(directory, end)); // the current file goes on beyond this position

      throw e;
    }
    inventory.addLater(file(directory, end));
    synchronized (lock) {
      if (current != null) {
        ended.add(current);
      }
      current = file;
      begin = end;
      end += header.length;
    }
  }

  static byte[] header(long position, long forced) {
    ByteBuffer header = ByteBuffer.allocate(FILE_HEADER_BYTES);
    header.putInt(MAGIC).put(VERSION).putLong(position).putLong(forced);
    header.putInt(Hashes.crc32c(header.array(), 0, header.position()));
    return header.array();
  }

  /**
   * Fsyncs the log up to a position. After an exception the content of the disk is unknown: the
   * system may have dropped what it could not write. Linux reports that only once, so all later
   * calls fail, too.
   */
  @Override
  public void force(long wanted) {
    synchronized (forcing) {
      if (forceFailure != null) {
        throw notForced(forceFailure);
      }

      if (wanted - forcedUpTo() >= MIN_ROLLED_BYTES
          && !Thread.currentThread().equals(lastAppender)) {
        rollBeforeForcing();
      }
      forceUpTo(wanted);
    }
  }

  /** Begins a new file, because the system delays appends to a file during its fsync. */
  private void rollBeforeForcing() {
    try {
      roll();
    } catch (StoreException e) {
      LOG.debug("the current file of the log is forced while it is appended to", e);
    }
  }

  @GuardedBy("forcing")
  private void forceUpTo(long wanted) {
    List<LogFile> files;
    int endedFiles;
    synchronized (lock) {
      if (forced >= wanted) {
        return;
      }
      files = new ArrayList<>(ended);
      endedFiles = files.size();

      if (wanted > begin) {
        files.add(writable());
      }
    }
    try {
      for (LogFile file : files) {
        file.force();
      }
      if (endedFiles > 0) {
        // without this, a machine that crashes may forget that the later files were made
        inventory.forceNames(directory);
      }
      for (LogFile file : files.subList(0, endedFiles)) {
        file.close();
      }
    } catch (IOException e) {
      forceFailure = e;
      throw notForced(e);
    }
    synchronized (lock) {
      ended.removeAll(files.subList(0, endedFiles));
      forced = Math.max(forced, wanted);
    }
  }

  private static StoreException notForced(IOException cause) {
    return StoreException.io("the log cannot be forced to disk: " + cause.getMessage(), cause);
  }

  @Override
  public long forcedUpTo() {
    synchronized (lock) {
      return forced;
    }
  }

  @Override
  public long end() {
    synchronized (lock) {
      return end;
    }
  }

  @Override
  public void removeBefore(long position) {
    try {
      inventory.delete(
          positions(directory).stream()
              .filter(start -> start < position)
              .map(start -> file(directory, start))
              .toList());
      // an old file that returned after a power loss could delete pages that are not in the log
      DurableFiles.force(directory);
    } catch (IOException e) {
      throw StoreException.io("cannot delete old files of the log: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    List<LogFile> files;
    synchronized (lock) {
      files = new ArrayList<>(ended);
      if (current != null) {
        files.add(current);
      }
      ended.clear();
      current = null;
    }
    for (LogFile file : files) {
      try {
        file.close();
      } catch (IOException e) {
        LOG.warn("a file of the log cannot be closed", e);
      }
    }
  }
}
