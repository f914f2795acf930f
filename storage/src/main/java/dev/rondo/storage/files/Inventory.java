package dev.rondo.storage.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that a data directory must have. Each has an empty <i>marker</i>, which is made after
 * the file's name is on the disk, and is gone from the disk before the file is deleted. So no crash
 * leaves a marker without its file, and a full disk does not prevent a deletion. Thread-safe.
 */
public final class Inventory {
  public static final String NAME = "inventory";

  private static final Logger LOG = LoggerFactory.getLogger(Inventory.class);

  private final Path root;
  private final Path markers;

  /** Files whose names may not be on the disk yet. */
  private final Set<Path> unforced = ConcurrentHashMap.newKeySet();

  public Inventory(Path dataDirectory) {
    this.root = dataDirectory;
    this.markers = dataDirectory.resolve(NAME);
  }

  private Path marker(Path file) {
    return markers.resolve(root.relativize(file).toString().replace('/', '+'));
  }

  /** Lists a file whose name is on the disk. */
  public void add(Path file) {
    try {
      if (!has(file)) {
        DurableFiles.createDirectories(markers);
        Files.write(marker(file), new byte[0]);
      }
    } catch (IOException e) {
      LOG.warn("a loss of {} would not be noticed: {}", file, e.toString());
    }
  }

  /** Lists an existing file at the next {@link #forceNames} of its directory. Never waits. */
  public void addLater(Path file) {
    unforced.add(file);
  }

  /** Waits until the names in a directory are on the disk. */
  public void forceNames(Path directory) throws IOException {
    List<Path> files = unforced.stream().filter(file -> file.startsWith(directory)).toList();
    DurableFiles.force(directory);
    synchronized (this) {
      for (Path file : files) {
        if (unforced.remove(file)) {
          add(file);
        }
      }
    }
  }

  public boolean has(Path file) {
    return Files.exists(marker(file));
  }

  /** Deletes files in the given order, if they exist. */
  public void delete(List<Path> files) throws IOException {
    remove(files);
    for (Path file : files) {
      Files.deleteIfExists(file);
    }
  }

  /** Takes files off the list; waits for the disk if one was on it. */
  public void remove(List<Path> files) throws IOException {
    boolean wasListed = false;
    synchronized (this) {
      for (Path file : files) {
        unforced.remove(file);
        wasListed |= Files.deleteIfExists(marker(file));
      }
    }
    if (wasListed) {
      DurableFiles.force(markers);
    }
  }

  /** The listed files that do not exist, ascending. */
  public List<Path> missing() throws IOException {
    return Directories.list(markers).stream()
        .map(marker -> root.resolve(marker.getFileName().toString().replace('+', '/')))
        .filter(file -> file.normalize().startsWith(root.normalize()) && Files.notExists(file))
        .sorted()
        .toList();
  }
}
