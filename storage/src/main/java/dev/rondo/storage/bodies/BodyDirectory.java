package dev.rondo.storage.bodies;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.compression.DictionaryDirectory;
import dev.rondo.storage.compression.DictionaryFiles;
import dev.rondo.storage.files.Directories;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.files.Inventory;
import dev.rondo.storage.log.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of a body log on the disk. The directory is made with the first one. */
public final class BodyDirectory implements BodyFiles {

  public static final String NAME = "bodies";
  public static final String ENDING = ".bodies";

  private static final Logger LOG = LoggerFactory.getLogger(BodyDirectory.class);

  /** The most files that stay open for reading. */
  static final int MAX_OPEN_FILES = 512;

  private final Path directory;
  private final Inventory inventory;
  private final DictionaryFiles dictionaries;

  /** Changed under this object's lock, so that no deleted file stays open. */
  private final Map<Long, FileChannel> readers = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private boolean isClosed;

  public BodyDirectory(Path dataDirectory) {
    this.directory = dataDirectory.resolve(NAME);
    this.inventory = new Inventory(dataDirectory);
    this.dictionaries = new DictionaryDirectory(dataDirectory);
  }

  /** Adds the files of earlier processes to the inventory. */
  public void takeInventory() throws IOException {
    if (Files.isDirectory(directory)) {
      list().keySet().forEach(start -> inventory.addLater(file(start)));
      forceNames();
    }
  }

  private Path file(long start) {
    return directory.resolve(HexFormat.of().toHexDigits(start) + ENDING);
  }

  @Override
  public Map<Long, Long> list() throws IOException {
    Map<Long, Long> lengths = new HashMap<>();
    for (Path file : Directories.list(directory)) {
      String name = file.getFileName().toString();
      if (name.matches("[0-7][0-9a-f]{15}\\" + ENDING)) {
        lengths.put(HexFormat.fromHexDigitsToLong(name, 0, 16), Files.size(file));
      }
    }
    return lengths;
  }

  @Override
  public LogFile create(long start) throws IOException {
    DurableFiles.createDirectories(directory);
    delete(start); // an empty one may be a link to the file of a checkpoint
    LogFile created = LogFile.onDisk(file(start));
    inventory.addLater(file(start));
    return created;
  }

  @Override
  public boolean read(long start, long offset, byte[] bytes, int length) throws IOException {
    ByteBuffer into = ByteBuffer.wrap(bytes, 0, length);
    while (into.hasRemaining()) {
      FileChannel file = readers.get(start);
      try {
        file = file != null ? file : open(start);
        if (file.read(into, offset + into.position()) < 0) {
          return false;
        }
      } catch (NoSuchFileException deleted) {
        return false;
      } catch (ClosedByInterruptException e) {
        throw e;
      } catch (ClosedChannelException byAnotherThread) {
        readers.remove(start, file);
      }
    }
    return true;
  }

  private synchronized FileChannel open(long start) throws IOException {
    if (isClosed) {
      throw StoreException.closed();
    }
    FileChannel file = readers.get(start);
    if (file == null) {
      if (readers.size() >= MAX_OPEN_FILES) {
        // the oldest file has the fewest sessions left
        closeReader(Collections.min(readers.keySet()));
      }
      file = FileChannel.open(file(start), StandardOpenOption.READ);
      readers.put(start, file);
    }
    return file;
  }

  private void closeReader(long start) throws IOException {
    FileChannel file = readers.remove(start);
    if (file != null) {
      file.close();
    }
  }

  @Override
  public void force(long start) throws IOException {
    DurableFiles.force(file(start));
  }

  @Override
  public void forceNames() throws IOException {
    inventory.forceNames(directory);
  }

  @Override
  public void delete(long start) throws IOException {
    // the system frees a file when it is closed, which takes long: not under the lock
    inventory.delete(List.of(file(start)));
    FileChannel reader;
    synchronized (this) {
      reader = readers.remove(start);
    }
    if (reader != null) {
      reader.close();
    }
  }

  @Override
  public void copy(long start, Path dataDirectory) throws IOException {
    Path target = Files.createDirectories(dataDirectory.resolve(NAME));
    DurableFiles.linkOrCopy(file(start), target.resolve(file(start).getFileName()));
  }

  @Override
  public DictionaryFiles dictionaries() {
    return dictionaries;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    for (long start : readers.keySet()) {
      try {
        closeReader(start);
      } catch (IOException e) {
        LOG.warn("a file of the body log cannot be closed", e);
      }
    }
  }
}
