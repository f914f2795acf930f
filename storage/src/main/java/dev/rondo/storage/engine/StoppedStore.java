package dev.rondo.storage.engine;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bodies.BodyDirectory;
import dev.rondo.storage.compression.DictionaryDirectory;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.store.StoreSettings.Fsync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Makes the data directory of a stopped node readable. Its latest changes may be only in the commit
 * log. They are applied to a copy of the table, which has links to its files, so the directory
 * itself is not changed.
 */
final class StoppedStore {
  private static final long MEMORY_BYTES = 32 << 20;

  private StoppedStore() {}

  /**
   * A directory with the same rows, all of them in the table.
   *
   * @param directory a data directory, or a checkpoint, which has no log and is returned itself
   * @param scratch an existing directory for the copy; the caller deletes it
   */
  static Path withoutLog(Path directory, Path scratch) {
    Path log = directory.resolve("log");
    try {
      new LostFiles(directory, OnLoss.REFUSE).requireAll();
      if (!Files.isDirectory(log)) {
        return directory;
      }
      Path copy = Files.createTempDirectory(scratch, "data");
      copy(directory.resolve("db"), copy.resolve("db"));
      copy(log, copy.resolve("log"));
      for (String name : List.of(BodyDirectory.NAME, DictionaryDirectory.NAME)) {
        if (Files.isDirectory(directory.resolve(name))) {
          copy(directory.resolve(name), copy.resolve(name));
        }
      }
      StoreSettings settings =
          new StoreSettings(
              copy, StoreSettings.MAX_DATABASES, Fsync.NO, MEMORY_BYTES, MEMORY_BYTES, 0, 1);
      StoreResources resources =
          StoreResources.onDisk(
              settings,
              InstantSource.system(),
              new SplittableRandom(),
              new LostFiles(copy, OnLoss.REFUSE));
      StoreParts.open(settings, resources, ExpiryRules.NONE, sink -> sink).close();
      return copy;
    } catch (IOException e) {
      throw StoreException.cannot("copy the data in " + directory + " to " + scratch, e);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectory(to);
    List<Path> files;
    try (Stream<Path> all = Files.list(from)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    for (Path file : files) {
      Path target = to.resolve(file.getFileName());
      if (DiskStore.neverChanges(file.toString())) {
        DurableFiles.linkOrCopy(file, target);
      } else {
        Files.copy(file, target);
      }
    }
  }
}
