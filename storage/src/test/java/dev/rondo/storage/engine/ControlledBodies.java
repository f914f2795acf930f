package dev.rondo.storage.engine;

import dev.rondo.storage.bodies.BodyFiles;
import dev.rondo.storage.compression.DictionaryFiles;
import dev.rondo.storage.log.LogFile;
import dev.rondo.storage.table.Family;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/** The files of a body log, which count for a {@link ControlledTable} as its family of bodies. */
final class ControlledBodies implements BodyFiles {

  private final BodyFiles inner;
  private final ControlledTable table;

  /** Whether appends write half of their bytes, and fail. */
  volatile boolean failing;

  /** A position of the log that cannot be read; -1 for none. */
  volatile long badSector = -1;

  ControlledBodies(BodyFiles inner, ControlledTable table) {
    this.inner = inner;
    this.table = table;
  }

  @Override
  public Map<Long, Long> list() throws IOException {
    return inner.list();
  }

  @Override
  public LogFile create(long start) throws IOException {
    LogFile file = inner.create(start);
    return new LogFile() {
      @Override
      public void append(byte[] bytes, int from, int length) throws IOException {
        if (failing) {
          file.append(bytes, from, length / 2);
          throw new IOException("as the test demands");
        }
        Objects.requireNonNull(table.putBytes.get(Family.BODIES)).add(length);
        file.append(bytes, from, length);
      }

      @Override
      public void truncate(long length) throws IOException {
        file.truncate(length);
      }

      @Override
      public void force() throws IOException {
        file.force();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  @Override
  public boolean read(long start, long offset, byte[] into, int length) throws IOException {
    if (start + offset <= badSector && badSector < start + offset + length) {
      throw new IOException("as the test demands");
    }
    boolean isRead = inner.read(start, offset, into, length);
    table.afterRead.accept(Family.BODIES);
    return isRead;
  }

  @Override
  public void force(long start) throws IOException {
    inner.force(start);
  }

  @Override
  public void forceNames() throws IOException {
    inner.forceNames();
  }

  @Override
  public void delete(long start) throws IOException {
    inner.delete(start);
  }

  @Override
  public DictionaryFiles dictionaries() {
    return inner.dictionaries();
  }

  @Override
  public void copy(long start, Path dataDirectory) throws IOException {
    inner.copy(start, dataDirectory);
  }

  @Override
  public void close() {
    inner.close();
  }
}
