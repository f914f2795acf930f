package dev.rondo.storage.engine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Unpacks the data directories of earlier releases, which are test resources. */
final class PackedDirectory {
  private PackedDirectory() {}

  static void unpack(String resource, Path into) throws IOException {
    InputStream packed =
        Objects.requireNonNull(PackedDirectory.class.getResourceAsStream(resource));
    try (ZipInputStream files = new ZipInputStream(packed)) {
      for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
        Path target = into.resolve(file.getName());
        if (file.isDirectory()) {
          Files.createDirectories(target);
        } else {
          Files.createDirectories(Objects.requireNonNull(target.getParent()));
          Files.copy(files, target);
        }
      }
    }
  }
}
