package dev.rondo.server.metadata;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/** Keeps the metadata in the file {@code METADATA}. */
public final class MetadataFiles implements Metadata.Disk {
  private static final String NAME = "METADATA";

  private final Path directory;
  private final Inventory inventory;

  public MetadataFiles(Path directory) {
    this.directory = directory;
    this.inventory = new Inventory(directory);
  }

  @Override
  public Items load() {
    if (Files.exists(directory.resolve(NAME))) {
      inventory.add(directory.resolve(NAME)); // a crash may have interrupted the first save
    }
    return stored();
  }

  /** Reads the file, and changes nothing. */
  Items stored() {
    return read(NAME, MetadataCodec::decode).orElse(Items.EMPTY);
  }

  /** Decodes a file of the directory; empty if there is none. */
  Optional<Items> read(String name, Function<byte[], Items> decoder) {
    Path file = directory.resolve(name);
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(decoder.apply(Files.readAllBytes(file)));
    } catch (IOException e) {
      throw StoreException.cannot("read " + file, e);
    } catch (IllegalArgumentException e) {
      throw StoreException.corrupt(
          "the file %s in %s is damaged: %s. Delete it and inventory/%s; other nodes send theirs"
              .formatted(name, directory, e.getMessage(), name));
    }
  }

  @Override
  public void save(Items items) {
    try {
      // private, because of password hashes and secret settings
      DurableFiles.writePrivately(directory.resolve(NAME), MetadataCodec.encode(items));
      inventory.add(directory.resolve(NAME));

    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the metadata in " + directory, e);
    }
  }
}
