package dev.rondo.storage.engine;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.table.MetaRows;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A node's data directory: {@code NODE}, a small text file with the format's version and the node's
 * actor id, and {@code db/}, which is RocksDB's, and the directories of the commit log and of the
 * body log.
 *
 * <p>{@code NODE} has two lines: {@code format <number>} and {@code actor <16 hexadecimal digits>}.
 * It is made once. A directory without it gets a new actor, whatever is in {@code db/}: so a
 * restored copy never writes under the name of the node it was taken from.
 */
final class DataDirectory implements FormatFile {
  private static final String FILE = "NODE";

  private final Path path;
  private final long actor;
  private int format;

  private DataDirectory(Path path, int format, long actor) {
    this.path = path;
    this.format = format;
    this.actor = actor;
  }

  /**
   * Reads a directory, or makes it.
   *
   * @param newActor gives a random number for an actor, not 0
   * @throws StoreException when the directory cannot be read or made, or is of a newer format
   */
  static DataDirectory open(Path path, LongSupplier newActor) {
    try {
      DurableFiles.createDirectories(path);
      Path file = path.resolve(FILE);
      if (!Files.exists(file)) {
        write(path, MetaRows.PREVIOUS_FORMAT, newActor.getAsLong());
      }
      return read(path, file);
    } catch (IOException e) {
      throw StoreException.cannot("open the data directory " + path.toAbsolutePath(), e);
    }
  }

  private static DataDirectory read(Path path, Path file) throws IOException {
    List<String> lines = Files.readAllLines(file, StandardCharsets.US_ASCII);
    if (lines.size() < 2
        || !lines.get(0).matches("format \\d{1,9}")
        || !lines.get(1).matches("actor [0-9a-f]{16}")) {
      throw StoreException.corrupt(file + " is not a node's description");
    }
    int format = Integer.parseInt(lines.get(0).substring("format ".length()));
    if (format > MetaRows.FORMAT) {
      throw StoreException.corrupt(
          file
              + " is of format "
              + format
              + ", this program knows formats up to "
              + MetaRows.FORMAT);
    }
    long actor = HexFormat.fromHexDigitsToLong(lines.get(1).substring("actor ".length()));
    return new DataDirectory(path, format, actor);
  }

  /** The table must be open, so that no other process uses the directory. */
  @Override
  public int raiseTo(int wanted) {
    if (format < wanted) {
      try {
        write(path, wanted, actor);
      } catch (IOException e) {
        throw StoreException.cannot("upgrade the data directory " + path, e);
      }
      format = wanted;
    }
    return format;
  }

  private static void write(Path directory, int format, long actor) throws IOException {
    String text = "format " + format + "\nactor " + HexFormat.of().toHexDigits(actor) + "\n";
    DurableFiles.write(directory.resolve(FILE), text.getBytes(StandardCharsets.US_ASCII));
  }

  Path path() {
    return path;
  }

  /** Where RocksDB keeps its files. */
  Path database() {
    return path.resolve("db");
  }

  /** Where the commit log is. */
  Path log() {
    return path.resolve("log");
  }

  long actor() {
    return actor;
  }
}
