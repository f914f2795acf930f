package dev.rondo.server.support.metadata;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Keeps the metadata in the file {@code METADATA}. The files of the previous release are merged in
 * at the start, kept up to date while a rollback is possible, and deleted afterwards.
 */
public final class MetadataFiles implements Metadata.Disk {
  private static final String NAME = "METADATA";

  private final Path directory;
  private final Inventory inventory;

  /** The contents of the previous release's files that exist. */
  private final Map<LegacyFormat, Items> legacy = new EnumMap<>(LegacyFormat.class);

  /** A single node has no cluster version, so it keeps the old files if it has any. */
  private volatile BooleanSupplier mayRollBack = () -> !legacy.isEmpty();

  public MetadataFiles(Path directory) {
    this.directory = directory;
    this.inventory = new Inventory(directory);
  }

  /** Sets how long the files of the previous release are written. */
  public void supportRollbackWhile(BooleanSupplier condition) {
    mayRollBack = condition;
  }

  @Override
  public Items load() {
    Items own = read(NAME, MetadataCodec::decode).orElse(Items.EMPTY);
    for (LegacyFormat format : LegacyFormat.values()) {
      read(format.name(), format::decode).ifPresent(items -> legacy.put(format, items));
    }
    return legacy.values().stream().reduce(own, Items::merge);
  }

  private Optional<Items> read(String name, Function<byte[], Items> decoder) {
    Path file = directory.resolve(name);
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    inventory.add(file);
    try {
      return Optional.of(decoder.apply(Files.readAllBytes(file)));
    } catch (IOException e) {
      throw StoreException.io("cannot read " + file, e);
    } catch (IllegalArgumentException e) {
      throw StoreException.corrupt(
          "the file %s in %s is damaged: %s. Delete it and inventory/%s; other nodes send theirs"
              .formatted(name, directory, e.getMessage(), name));
    }
  }

  @Override
  public void save(Items items) {
    try {
      write(NAME, MetadataCodec.encode(items));
      if (mayRollBack.getAsBoolean()) {
        writeLegacy(items);
      } else {
        inventory.delete(
            legacy.keySet().stream().map(format -> directory.resolve(format.name())).toList());
        legacy.clear();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the metadata in " + directory, e);
    }
  }

  private void writeLegacy(Items items) throws IOException {
    for (LegacyFormat format : LegacyFormat.values()) {
      Items part = format.partOf(items);
      if (!part.equals(legacy.getOrDefault(format, Items.EMPTY))) {
        write(format.name(), format.encode(part));
        legacy.put(format, part);
      }
    }
  }

  /** Private, because of password hashes and secret settings. */
  private void write(String name, byte[] content) throws IOException {
    DurableFiles.writePrivately(directory.resolve(name), content);
    inventory.add(directory.resolve(name));
  }
}
