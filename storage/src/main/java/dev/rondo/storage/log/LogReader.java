package dev.rondo.storage.log;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Hashes;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.files.Inventory;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a log after a crash.
 *
 * <p>The end of a log may be incomplete: a process that was killed leaves a part of a frame, and a
 * machine that crashed leaves any part of the data that was not fsynced. The incomplete frame, and
 * everything after it, is cut off; no reply has said that it was on the disk. But if later data
 * shows that the incomplete frame was on the disk once, the log is corrupt, and the caller decides.
 */
public final class LogReader {
  private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);
  private static final int BUFFER_BYTES = 1 << 20;

  private final Path directory;
  private final Inventory inventory;
  private final Consumer<String> onDamage;
  private final List<Long> files;

  /** Up to which position the log is known to have been on the disk. */
  private long forced;

  /** Gets the frames. */
  public interface Receiver {
    /** The contents of a frame; the buffer is not used again. */
    void frame(ByteCursor contents);

    /**
     * Whether what a frame needs from other files has survived. Called before {@link #frame} for
     * each frame that may not have been fsynced.
     */
    default boolean isComplete(ByteCursor contents) {
      return true;
    }
  }

  private LogReader(Path directory, Inventory inventory, Consumer<String> onDamage)
      throws IOException {
    this.directory = directory;
    this.inventory = inventory;
    this.onDamage = onDamage;
    this.files = CommitLog.positions(directory);
  }

  /**
   * Reads all frames in order, and cuts off an incomplete end.
   *
   * @param onDamage gets a description if the log is corrupt before its end. Unless it throws, the
   *     log is cut off there
   * @return the position at which the log ends; 0 when there is none
   */
  public static long read(
      Path directory, Inventory inventory, Receiver receiver, Consumer<String> onDamage) {
    try {
      return new LogReader(directory, inventory, onDamage).readAll(receiver);
    } catch (IOException e) {
      throw StoreException.cannot("read the log in " + directory, e);
    }
  }

  private long readAll(Receiver receiver) throws IOException {
    long end = files.isEmpty() ? 0 : files.getFirst();
    for (int i = files.size() - 1; i >= 0 && forced == 0; i--) {
      try (FileChannel channel = FileChannel.open(path(i), StandardOpenOption.READ)) {
        forced = forcedInFileHeader(read(channel, 0, CommitLog.FILE_HEADER_BYTES));
      }
    }
    for (int i = 0; i < files.size(); i++) {
      if (files.get(i) != end) {
        // a machine that crashed may keep a file, and lose whole frames or files before it
        if (files.get(i) < end || wasForced(i - 1, end)) {
          damaged(end, "the file that begins here is missing");
        }
        cut(i - 1, end);
        return end;
      }
      end += readFile(i, receiver);
      boolean isComplete = end == files.get(i) + Files.size(path(i));
      if (!isComplete) {
        if (wasForced(i, end)) {
          damaged(end, "this frame cannot be read, but later changes can");
        }
        cut(i, end);
        return end;
      }
      // a killed process leaves data unsynced, but the next file will say that all is on the disk
      DurableFiles.force(path(i));
    }
    return end;
  }

  private Path path(int file) {
    return CommitLog.file(directory, files.get(file));
  }

  /** Reads the frames of a file, and returns how many of its bytes are valid. */
  private long readFile(int file, Receiver receiver) throws IOException {
    long size = Files.size(path(file));
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(Files.newInputStream(path(file)), BUFFER_BYTES))) {
      if (size < CommitLog.FILE_HEADER_BYTES || !isHeader(in, files.get(file))) {
        return 0;
      }
      long good = CommitLog.FILE_HEADER_BYTES;
      while (size - good >= LogFrame.HEADER_BYTES + LogFrame.CHECKSUM_BYTES) {
        byte[] header = in.readNBytes(LogFrame.HEADER_BYTES);
        int length = ByteBuffer.wrap(header).getInt(4);
        if (ByteBuffer.wrap(header).getInt() != LogFrame.MARKER
            || length < 0
            || length > size - good - LogFrame.HEADER_BYTES - LogFrame.CHECKSUM_BYTES) {
          return good;
        }
        byte[] frame = new byte[LogFrame.HEADER_BYTES + length];
        System.arraycopy(header, 0, frame, 0, header.length);
        in.readFully(frame, header.length, length);
        if (in.readInt() != Hashes.crc32c(frame, 0, frame.length)) {
          return good;
        }
        ByteCursor contents = ByteCursor.wrap(frame, header.length, length);
        long position = files.get(file) + good;
        if (position >= forced
            && !receiver.isComplete(contents.duplicate())
            && !wasForced(file, position)) {
          return good;
        }
        receiver.frame(contents);
        good += frame.length + LogFrame.CHECKSUM_BYTES;
      }
      return good;
    }
  }

  private static boolean isHeader(DataInputStream in, long position) throws IOException {
    byte[] bytes = in.readNBytes(CommitLog.FILE_HEADER_BYTES);
    ByteBuffer header = ByteBuffer.wrap(bytes);
    int magic = header.getInt();
    byte version = header.get();
    long begin = header.getLong();
    header.getLong();
    boolean isWhole = header.getInt() == Hashes.crc32c(bytes, 0, bytes.length - 4);
    if (isWhole && magic == CommitLog.MAGIC && version != CommitLog.VERSION) {
      throw StoreException.corrupt(
          "the log is of version " + version + ", this program knows version " + CommitLog.VERSION);
    }
    return isWhole && magic == CommitLog.MAGIC && begin == position;
  }

  /** Whether a header after an unreadable position shows that this position had been fsynced. */
  private boolean wasForced(int file, long bad) throws IOException {
    for (int i = file; i < files.size(); i++) {
      try (FileChannel channel = FileChannel.open(path(i), StandardOpenOption.READ)) {
        long from = i == file ? bad - files.get(i) : 0;
        forced = Math.max(forced, forcedAfter(channel, from));
        if (forced > bad) {
          return true;
        }
      }
    }
    return false;
  }

  /** The highest position that headers in the rest of a file say was on the disk. */
  private static long forcedAfter(FileChannel channel, long from) throws IOException {
    long forced = 0;
    long size = channel.size();
    for (long begin = from; begin < size; begin += BUFFER_BYTES) {
      // parts overlap by a frame's header, which may stand on their border
      long length = Math.min(size - begin, BUFFER_BYTES + LogFrame.HEADER_BYTES);
      ByteBuffer part = read(channel, begin, (int) length);
      if (begin == 0) {
        forced = Math.max(forced, forcedInFileHeader(part));
      }
      for (int at = 0; at + LogFrame.HEADER_BYTES <= part.limit(); at++) {
        if (part.getInt(at) == LogFrame.MARKER && isFrame(channel, begin + at)) {
          forced = Math.max(forced, part.getLong(at + 8));
        }
      }
    }
    return forced;
  }

  /** The bytes at a place in a file; fewer when it ends before. */
  private static ByteBuffer read(FileChannel channel, long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining() && channel.read(bytes, at + bytes.position()) >= 0) {}
    return bytes.flip();
  }

  private static long forcedInFileHeader(ByteBuffer part) {
    int size = CommitLog.FILE_HEADER_BYTES;
    boolean isWhole =
        part.remaining() >= size
            && part.getInt(size - 4) == Hashes.crc32c(part.array(), part.arrayOffset(), size - 4);
    return isWhole && part.getInt(0) == CommitLog.MAGIC ? part.getLong(4 + 1 + 8) : 0;
  }

  private static boolean isFrame(FileChannel channel, long at) throws IOException {
    ByteBuffer header = read(channel, at, LogFrame.HEADER_BYTES);
    if (header.remaining() < LogFrame.HEADER_BYTES) {
      return false;
    }
    int length = header.getInt(4);
    long left = channel.size() - at - LogFrame.HEADER_BYTES - LogFrame.CHECKSUM_BYTES;
    if (length < 0 || length > left) {
      return false;
    }
    int end = LogFrame.HEADER_BYTES + length;
    ByteBuffer frame = read(channel, at, end + LogFrame.CHECKSUM_BYTES);
    return frame.remaining() == end + LogFrame.CHECKSUM_BYTES
        && frame.getInt(end) == Hashes.crc32c(frame.array(), frame.arrayOffset(), end);
  }

  private void damaged(long position, String what) {
    onDamage.accept(
        "the log in %s is damaged at position %x: %s".formatted(directory, position, what));
  }

  /** Cuts the log at a position in one of its files. */
  private void cut(int file, long end) throws IOException {
    long lostBytes = 0;
    for (int i = files.size() - 1; i > file; i--) {
      lostBytes += Files.size(path(i));
      inventory.delete(List.of(path(i)));
    }
    long length = end - files.get(file);
    lostBytes += Files.size(path(file)) - length;
    if (length == 0) {
      inventory.delete(List.of(path(file)));
    } else {
      try (RandomAccessFile last = new RandomAccessFile(path(file).toFile(), "rw")) {
        last.setLength(length);
        last.getFD().sync();
      }
    }
    LOG.warn("the last {} bytes of the log were not complete and are left out", lostBytes);
  }
}
