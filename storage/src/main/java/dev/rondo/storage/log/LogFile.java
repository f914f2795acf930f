package dev.rondo.storage.log;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/** A file that the log appends to; tests substitute a failing one. */
public interface LogFile extends AutoCloseable {
  /** Appends bytes. After an exception any part of them may be in the file. */
  void append(byte[] bytes, int from, int length) throws IOException;

  /** Truncates the file, and appends at its new end from now on. */
  void truncate(long length) throws IOException;

  /** Waits until everything appended before this call is on the disk. */
  void force() throws IOException;

  @Override
  void close() throws IOException;

  /** Makes the files of a log. */
  interface Factory {
    /** A new, empty file; one of this name that exists already is emptied. */
    LogFile create(Path path) throws IOException;
  }

  /**
   * A file on the disk. Not a {@code FileChannel}: that closes itself when a thread which writes is
   * interrupted.
   */
  static LogFile onDisk(Path path) throws IOException {
    RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
    file.setLength(0);
    return new LogFile() {
      // Limits each write, because the JDK allocates a native buffer as large as the data.
      private static final int SLICE_BYTES = 64 << 10;

      @Override
      public void append(byte[] bytes, int from, int length) throws IOException {
        for (int done = 0; done < length; done += SLICE_BYTES) {
          file.write(bytes, from + done, Math.min(SLICE_BYTES, length - done));
        }
      }

      @Override
      public void truncate(long length) throws IOException {
        file.setLength(length);
        file.seek(length);
      }

      @Override
      public void force() throws IOException {
        file.getFD().sync();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }
}
