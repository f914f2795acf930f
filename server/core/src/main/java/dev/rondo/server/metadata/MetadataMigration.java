package dev.rondo.server.metadata;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Merges the files in a {@link LegacyFormat} into {@code METADATA}, before a node reads that. */
public final class MetadataMigration {
  private MetadataMigration() {}

  /** Returns the metadata that the directory has after the migration, and changes no file. */
  public static Items preview(Path directory) {
    MetadataFiles files = new MetadataFiles(directory);
    return Stream.of(LegacyFormat.values())
        .flatMap(format -> files.read(format.name(), format::decode).stream())
        .reduce(files.stored(), Items::merge);
  }

  /** Migrates a locked data directory. Merging is idempotent, so a crash only repeats it. */
  public static void run(Path directory) {
    List<Path> legacy =
        Stream.of(LegacyFormat.values())
            .map(format -> directory.resolve(format.name()))
            .filter(Files::exists)
            .toList();
    if (legacy.isEmpty()) {
      return;
    }
    new MetadataFiles(directory).save(preview(directory));
    try {
      new Inventory(directory).delete(legacy);
    } catch (IOException e) {
      throw StoreException.cannot("delete " + legacy, e);
    }
  }
}
