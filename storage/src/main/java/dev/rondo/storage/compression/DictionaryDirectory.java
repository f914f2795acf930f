package dev.rondo.storage.compression;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Hashes;
import dev.rondo.storage.files.Directories;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dictionaries of a data directory. Each is in two files with a checksum, because one bad block
 * would otherwise lose most rows. See {@code storage/FORMAT.md}, "Compression".
 */
public final class DictionaryDirectory implements DictionaryFiles {
  public static final String NAME = "dictionaries";

  private static final Logger LOG = LoggerFactory.getLogger(DictionaryDirectory.class);
  private static final Pattern FILE = Pattern.compile("[0-7][0-9a-f]{7}\\.[ab]");
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 9;
  private static final int MAX_FILE_BYTES = 1 << 20;

  private final Path directory;
  private final Inventory inventory;

  public DictionaryDirectory(Path dataDirectory) {
    this.directory = dataDirectory.resolve(NAME);
    this.inventory = new Inventory(dataDirectory);
  }

  private List<Path> copiesOf(int id) {
    String name = HexFormat.of().toHexDigits(id);
    return List.of(directory.resolve(name + ".a"), directory.resolve(name + ".b"));
  }

  private boolean isCopy(Path file) {
    return file.startsWith(directory) && FILE.matcher(file.getFileName().toString()).matches();
  }

  private static int idOf(Path copy) {
    return HexFormat.fromHexDigits(copy.getFileName().toString(), 0, 8);
  }

  private List<Path> files() throws IOException {
    return Directories.list(directory);
  }

  @Override
  public Map<Integer, byte[]> load() throws IOException {
    Map<Integer, byte[]> intact = new TreeMap<>();
    for (Path file : files()) {
      byte[] content = isCopy(file) ? read(file) : null;
      if (content != null) {
        intact.put(idOf(file), content);
      }
    }
    return intact;
  }

  /** Whether a file belongs to a dictionary that has an intact copy. */
  public boolean canRepair(Path file) throws IOException {
    return isCopy(file) && load().containsKey(idOf(file));
  }

  /** The files of the dictionaries that have no intact copy. */
  public List<Path> beyondRepair() throws IOException {
    Set<Integer> intact = load().keySet();
    return files().stream().filter(file -> isCopy(file) && !intact.contains(idOf(file))).toList();
  }

  /** Deletes what a crash has left of a file that was being written. */
  public void deleteUnfinished() throws IOException {
    for (Path file : files()) {
      if (DurableFiles.isUnfinished(file)) {
        Files.delete(file);
      }
    }
  }

  /**
   * Null if the copy is unusable. A file that cannot be opened is not lost, so that throws unless
   * the other copy is intact.
   */
  private byte @Nullable [] read(Path copy) throws IOException {
    try {
      return readFile(copy);
    } catch (FileSystemException notOpened) {
      for (Path other : copiesOf(idOf(copy))) {
        if (!other.equals(copy) && readFile(other) != null) {
          LOG.warn("{} cannot be opened: {}", copy, notOpened.toString());
          return null;
        }
      }
      throw notOpened;
    }
  }

  /** Null if the copy is missing or corrupt. */
  private static byte @Nullable [] readFile(Path copy) throws IOException {
    try (InputStream in = Files.newInputStream(copy)) {
      byte[] bytes = in.readNBytes(MAX_FILE_BYTES);
      byte[] content =
          Arrays.copyOfRange(bytes, Math.min(HEADER_BYTES, bytes.length), bytes.length);
      return Arrays.equals(bytes, encode(idOf(copy), content)) ? content : null;
    } catch (NoSuchFileException missing) {
      return null;
    } catch (FileSystemException notOpened) {
      throw notOpened;
    } catch (IOException badBlock) {
      LOG.warn("{} cannot be read: {}", copy, badBlock.toString());
      return null;
    }
  }

  private static byte[] encode(int id, byte[] content) {
    ByteCursor into = ByteCursor.allocate(HEADER_BYTES + content.length);
    byte[] bytes = into.position(Integer.BYTES).put(VERSION).putInt(id).put(content).array();
    return into.putInt(0, Hashes.crc32c(bytes, Integer.BYTES, bytes.length - Integer.BYTES))
        .array();
  }

  @Override
  public void save(int id, byte[] content) throws IOException {
    write(id, content);
    copiesOf(id).forEach(inventory::add);
  }

  /** As {@link #save}, for a checkpoint, which has no inventory. */
  void write(int id, byte[] content) throws IOException {
    DurableFiles.createDirectories(directory);
    for (Path copy : copiesOf(id)) {
      if (!Arrays.equals(read(copy), content)) {
        if (inventory.has(copy)) {
          LOG.warn("{} is missing or corrupt, and is written again", copy);
        }
        DurableFiles.write(copy, encode(id, content));
      }
    }
  }

  @Override
  public void delete(int id) throws IOException {
    inventory.delete(copiesOf(id));
    deleteUnfinished();
  }
}
