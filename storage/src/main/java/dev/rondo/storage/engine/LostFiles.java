package dev.rondo.storage.engine;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bodies.BodyDirectory;
import dev.rondo.storage.compression.DictionaryDirectory;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.files.Inventory;
import dev.rondo.storage.log.CommitLog;
import dev.rondo.storage.table.RocksTable;
import dev.rondo.storage.table.TableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks at the start that a data directory has all its files. If not, it refuses the start, or
 * sets aside what is useless without them, and asks for a {@link Salvage}.
 */
final class LostFiles {
  private static final Logger LOG = LoggerFactory.getLogger(LostFiles.class);

  /** Exists from before the evidence of a loss is removed until the salvage has ended. */
  private static final String UNFINISHED = "SALVAGE";

  private static final int MAX_NAMED_FILES = 5;

  private final Path root;
  private final OnLoss onLoss;
  private final Inventory inventory;
  private final DictionaryDirectory dictionaries;

  LostFiles(Path dataDirectory, OnLoss onLoss) {
    this.root = dataDirectory;
    this.onLoss = onLoss;
    this.inventory = new Inventory(dataDirectory);
    this.dictionaries = new DictionaryDirectory(dataDirectory);
  }

  Inventory inventory() {
    return inventory;
  }

  OnLoss onLoss() {
    return onLoss;
  }

  /** Opens the table, whose lock keeps other processes out, and checks all files. */
  RocksTable openTable(DataDirectory directory, long memoryBytes) {
    try {
      RocksTable table = openWholeTable(directory, memoryBytes);
      try {
        inventory.add(TableFiles.current(directory.database()));
        checkDictionaries();
        checkInventory(directory);
        return table;
      } catch (IOException | StoreException e) {
        table.close();
        throw e;
      }
    } catch (IOException e) {
      throw StoreException.io("cannot check the files in " + root + ": " + e, e);
    }
  }

  private RocksTable openWholeTable(DataDirectory directory, long memoryBytes) throws IOException {
    Path files = directory.database();
    Path current = TableFiles.current(files);
    boolean isNew = !inventory.has(current) && !TableFiles.hasRows(files);
    List<Path> missing;
    try {
      RocksTable table = RocksTable.open(files, memoryBytes, isNew);
      missing = table.missingFiles();
      if (missing.isEmpty() || (onLoss.opens() && missing.stream().allMatch(TableFiles::isBlob))) {
        acceptMissing(missing);
        return table;
      }
      table.close();
    } catch (StoreException e) {
      missing = TableFiles.missingIn(String.valueOf(e.getMessage()), files);
      if (missing.isEmpty()) {
        throw e;
      }
    }
    acceptMissing(missing);
    if (missing.contains(current) && TableFiles.restoreCurrent(files)) {
      return openWholeTable(directory, memoryBytes);
    }
    // without one table file, the others would bring back replaced and deleted rows
    setAside(
        List.of(
            directory.log(),
            root.resolve(BodyDirectory.NAME),
            root.resolve(DictionaryDirectory.NAME),
            files));
    inventory.remove(inventory.missing());
    return RocksTable.open(files, memoryBytes, true);
  }

  /** A dictionary without an intact copy counts as a lost file. */
  private void checkDictionaries() throws IOException {
    dictionaries.deleteUnfinished();
    List<Path> corrupt = dictionaries.beyondRepair();
    if (!corrupt.isEmpty()) {
      accept(describe(corrupt) + " to corruption");
      inventory.delete(corrupt);
    }
  }

  private List<Path> missingFiles() throws IOException {
    List<Path> missing = new ArrayList<>();
    for (Path file : inventory.missing()) {
      if (!dictionaries.canRepair(file)) {
        missing.add(file);
      }
    }
    return missing;
  }

  private void checkInventory(DataDirectory directory) throws IOException {
    List<Path> missing = missingFiles();
    acceptMissing(missing);
    // the changes behind a gap in the log may depend on those in it
    List<Path> gaps = missing.stream().filter(file -> file.startsWith(directory.log())).toList();
    if (!gaps.isEmpty()) {
      List<Path> later =
          CommitLog.files(directory.log()).stream()
              .filter(file -> file.compareTo(gaps.getFirst()) > 0)
              .toList();
      setAside(later);
      inventory.remove(later);
    }
    inventory.remove(missing);
  }

  /** Checks a directory that is only read. */
  void requireAll() throws IOException {
    List<Path> missing = missingFiles();
    if (!missing.isEmpty()) {
      throw refusal(describe(missing));
    }
  }

  private void acceptMissing(List<Path> missing) {
    if (!missing.isEmpty()) {
      accept(describe(missing));
    }
  }

  private String describe(List<Path> missing) {
    String names =
        missing.stream()
            .limit(MAX_NAMED_FILES)
            .map(file -> root.relativize(file).toString())
            .collect(Collectors.joining(", "));
    int more = missing.size() - MAX_NAMED_FILES;
    return "%s has lost %s%s".formatted(root, names, more > 0 ? " and " + more + " more" : "");
  }

  /**
   * Data is lost.
   *
   * @throws StoreException CORRUPT if the store must not open without them
   */
  void accept(String loss) {
    if (!onLoss.opens()) {
      throw refusal(loss);
    }
    // operators alert on this text, so it stays as it is
    LOG.error("*** DATA ARE LOST *** {}. The node starts with what is left", loss);
    try {
      DurableFiles.write(root.resolve(UNFINISHED), new byte[0]);
    } catch (IOException e) {
      throw StoreException.cannot("write to " + root, e);
    }
  }

  private static StoreException refusal(String loss) {
    return StoreException.corrupt(
        loss
            + ". Put back what is missing, or restore a backup into an empty directory."
            + " To go on with what is left, start the node once with --accept-lost-data yes");
  }

  private void setAside(List<Path> paths) throws IOException {
    List<Path> existing = new ArrayList<>(paths);
    existing.removeIf(Files::notExists);
    if (existing.isEmpty()) {
      return;
    }
    Path aside = Files.createTempDirectory(root, "unused-");
    for (Path path : existing) {
      Files.move(path, aside.resolve(path.getFileName()));
    }
    for (Path changed : List.of(aside, root, existing.getFirst().resolveSibling("."))) {
      DurableFiles.force(changed);
    }
    LOG.error("files that depend on the lost ones are in {}, which may be deleted", aside);
  }

  boolean needsSalvage() {
    return Files.exists(root.resolve(UNFINISHED));
  }

  void salvaged() {
    try {
      Files.delete(root.resolve(UNFINISHED));
      DurableFiles.force(root);
    } catch (IOException e) {
      throw StoreException.cannot("write to " + root, e);
    }
  }
}
