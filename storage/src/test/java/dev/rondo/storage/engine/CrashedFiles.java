package dev.rondo.storage.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Copies the files of a running store as a killed process would leave them. */
final class CrashedFiles {
  private CrashedFiles() {}

  static Path copy(TestStore store, Path from, Path copy) throws IOException {
    synchronized (store.store.parts().collector) {
      return copyFiles(store, from, copy);
    }
  }

  private static Path copyFiles(TestStore store, Path from, Path copy) throws IOException {
    // the log first: what is deleted from it afterwards is in the table by then
    while (!copies(from.resolve("log"), copy.resolve("log"))) {
      // a file was deleted in between, and what it had is in the table
    }
    store.store.parts().table.checkpoint(copy.resolve("db"));
    // last: both refer to bodies
    if (Files.exists(from.resolve("bodies"))
        && !copies(from.resolve("bodies"), copy.resolve("bodies"))) {
      throw new IOException("bodies were collected during the copy");
    }
    while (Files.exists(from.resolve("dictionaries"))
        && !copies(from.resolve("dictionaries"), copy.resolve("dictionaries"))) {
      // a new one has got its name in between
    }
    Files.copy(from.resolve("NODE"), copy.resolve("NODE"));
    return copy;
  }

  private static boolean copies(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> stale = Files.list(to);
        Stream<Path> files = Files.list(from)) {
      for (Path file : stale.toList()) {
        Files.delete(file);
      }
      for (Path file : files.sorted().toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
      return true;
    } catch (NoSuchFileException deleted) {
      return false;
    }
  }
}
