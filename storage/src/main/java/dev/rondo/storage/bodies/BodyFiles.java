package dev.rondo.storage.bodies;

import dev.rondo.storage.compression.DictionaryFiles;
import dev.rondo.storage.log.LogFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** The files of a body log, each named by the position at which it begins. Thread-safe. */
public interface BodyFiles extends AutoCloseable {

  /** The length of each file. */
  Map<Long, Long> list() throws IOException;

  /** A new, empty file; it replaces one of this name. */
  LogFile create(long start) throws IOException;

  /** Reads some bytes of a file; false if it does not exist, or ends before them. */
  boolean read(long start, long offset, byte[] into, int length) throws IOException;

  /** Waits until a file that an earlier process wrote is on the disk. */
  void force(long start) throws IOException;

  /** Waits until the names of new files are on the disk. */
  void forceNames() throws IOException;

  void delete(long start) throws IOException;

  /** Adds a file that does not change any more to another data directory. */
  void copy(long start, Path dataDirectory) throws IOException;

  /** The dictionaries of the compressed bodies. */
  DictionaryFiles dictionaries();

  @Override
  void close();
}
