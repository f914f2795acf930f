package dev.rondo.cluster.simulation;

import dev.rondo.storage.bodies.BodyFiles;
import dev.rondo.storage.compression.DictionaryFiles;
import dev.rondo.storage.log.LogFile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The files of a body log in arrays. A power loss keeps what was forced. */
public final class SimBodyFiles implements BodyFiles {

  private static final class File implements LogFile {
    volatile byte[] bytes = {};
    volatile int forced;

    @Override
    public void append(byte[] more, int from, int length) {
      int end = bytes.length;
      bytes = Arrays.copyOf(bytes, end + length);
      System.arraycopy(more, from, bytes, end, length);
    }

    @Override
    public void truncate(long length) {
      bytes = Arrays.copyOf(bytes, (int) length);
    }

    @Override
    public void force() {
      forced = bytes.length;
    }

    @Override
    public void close() {
      // the array is the disk
    }
  }

  private final Map<Long, File> files = new TreeMap<>();
  private final Map<Integer, byte[]> dictionaries = new ConcurrentHashMap<>();

  /** Other files with the same bytes. */
  public synchronized SimBodyFiles copy() {
    SimBodyFiles copy = new SimBodyFiles();
    files.forEach((start, file) -> copy.add(start).bytes = file.bytes);
    copy.dictionaries.putAll(dictionaries);
    return copy;
  }

  public Set<Integer> dictionaryIds() {
    return Set.copyOf(dictionaries.keySet());
  }

  public synchronized void losePower() {
    files.values().forEach(file -> file.truncate(file.forced));
  }

  @Override
  public synchronized Map<Long, Long> list() {
    Map<Long, Long> lengths = new TreeMap<>();
    files.forEach((start, file) -> lengths.put(start, (long) file.bytes.length));
    return lengths;
  }

  @Override
  public synchronized LogFile create(long start) {
    return add(start);
  }

  private File add(long start) {
    File file = new File();
    files.put(start, file);
    return file;
  }

  @Override
  public synchronized boolean read(long start, long offset, byte[] into, int length) {
    File file = files.get(start);
    if (file == null || offset + length > file.bytes.length) {
      return false;
    }
    System.arraycopy(file.bytes, (int) offset, into, 0, length);
    return true;
  }

  @Override
  public synchronized void force(long start) {
    files.get(start).force();
  }

  @Override
  public void forceNames() {
    // names are never lost
  }

  @Override
  public synchronized void delete(long start) {
    files.remove(start);
  }

  @Override
  public DictionaryFiles dictionaries() {
    return new DictionaryFiles() {
      @Override
      public Map<Integer, byte[]> load() {
        return new TreeMap<>(dictionaries);
      }

      @Override
      public void save(int id, byte[] content) {
        dictionaries.put(id, content);
      }

      @Override
      public void delete(int id) {
        dictionaries.remove(id);
      }
    };
  }

  @Override
  public void copy(long start, Path dataDirectory) {
    throw new UnsupportedOperationException("the simulator makes no checkpoints");
  }

  @Override
  public void close() {
    // the arrays are the disk
  }
}
