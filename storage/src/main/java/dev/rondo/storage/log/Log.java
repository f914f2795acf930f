package dev.rondo.storage.log;

import java.util.function.Consumer;

/**
 * The log that makes changes durable: a sequence of frames, in files. A position counts the bytes
 * since the log was created. Thread-safe; failures are {@link StoreException}s.
 */
public interface Log extends AutoCloseable {
  /** A log as a process finds it at its start. */
  interface Source {
    /** Passes on all complete frames in order, and continues the log after them. */
    Log open(LogReader.Receiver replay);
  }

  /** Appends a frame, all of it or nothing. After a failure, later frames may succeed. */
  void append(LogFrame frame);

  /**
   * Appends a frame that may be too large for the memory.
   *
   * @param contents builds the contents, always the same ones; called several times
   */
  void append(Consumer<LogFrame> contents);

  /** Tests whether the log can be written: fails as an append would, but leaves no data. */
  void probe();

  /**
   * Ends the current file and begins another one.
   *
   * @return where it begins: everything before this position is in earlier files
   */
  long roll();

  /**
   * Waits until the log is on the disk up to a position, the end of a frame. Later frames do not
   * count as fsynced.
   */
  void force(long position);

  /** Up to which position everything is on the disk. */
  long forcedUpTo();

  /** Where the next frame goes. */
  long end();

  /** Deletes the files that end at or before a position, the earliest first. */
  void removeBefore(long position);

  /** Closes the files; data that was not fsynced is left to the operating system. */
  @Override
  void close();
}
