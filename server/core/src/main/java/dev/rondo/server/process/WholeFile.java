package dev.rondo.server.process;

import dev.rondo.cluster.StateFile;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A small file of the data directory that is replaced as a whole: the ring, for example. */
public final class WholeFile implements StateFile {
  private final Path file;

  /** Null for a file whose loss is harmless. */
  private final @Nullable Inventory inventory;

  private WholeFile(Path dataDirectory, String name) {
    this(dataDirectory, name, new Inventory(dataDirectory));
  }

  private WholeFile(Path dataDirectory, String name, @Nullable Inventory inventory) {
    this.file = dataDirectory.resolve(name);
    this.inventory = inventory;
  }

  private static WholeFile dispensable(Path dataDirectory, String name) {
    return new WholeFile(dataDirectory, name, null);
  }

  public static WholeFile ring(Path dataDirectory) {
    return new WholeFile(dataDirectory, "RING");
  }

  public static WholeFile taken(Path dataDirectory) {
    return new WholeFile(dataDirectory, "TAKEN");
  }

  public static WholeFile leftovers(Path dataDirectory) {
    return new WholeFile(dataDirectory, "LEFTOVERS");
  }

  public static WholeFile merge(Path dataDirectory) {
    return dispensable(dataDirectory, "MERGE");
  }

  public static WholeFile rollbackCounters(Path dataDirectory) {
    return dispensable(dataDirectory, "MARKS"); // the other members notice its loss
  }

  public static WholeFile clock(Path dataDirectory) {
    return dispensable(dataDirectory, "CLOCK");
  }

  public static WholeFile flush(Path dataDirectory) {
    return dispensable(dataDirectory, "FLUSH");
  }

  public static WholeFile flushRings(Path dataDirectory) {
    return dispensable(dataDirectory, "FLUSH_RINGS");
  }

  public static WholeFile regions(Path dataDirectory) {
    return dispensable(dataDirectory, "REGIONS");
  }

  public static WholeFile maxmemory(Path dataDirectory) {
    return dispensable(dataDirectory, "MAXMEMORY");
  }

  public static WholeFile lastBackup(Path dataDirectory) {
    return dispensable(dataDirectory, "LAST_BACKUP");
  }

  @Override
  public byte @Nullable [] load() {
    try {
      if (!Files.exists(file)) {
        return null;
      }
      addToInventory(); // an earlier release may have written it
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  @Override
  public void save(byte[] content) {
    try {
      DurableFiles.write(file, content);
      addToInventory();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }

  private void addToInventory() {
    if (inventory != null) {
      inventory.add(file);
    }
  }
}
