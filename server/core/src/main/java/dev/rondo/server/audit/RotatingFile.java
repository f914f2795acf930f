package dev.rondo.server.audit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A file of lines that is renamed when it is full. It is opened for each line, so it may be moved
 * at any time.
 */
final class RotatingFile {
  private final Path directory;
  private final String name;
  private final long maxBytes;
  private final int keep;

  RotatingFile(Path directory, String name, long maxBytes, int keep) {
    this.directory = directory;
    this.name = name;
    this.maxBytes = maxBytes;
    this.keep = keep;
  }

  synchronized void append(byte[] line) throws IOException {
    if (!Files.exists(generation(0))) {
      Files.createDirectories(directory);
    } else if (Files.size(generation(0)) + line.length > maxBytes) {
      rotate();
    }
    try (FileChannel file =
        FileChannel.open(generation(0), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      long size = file.size();
      if (file.write(ByteBuffer.wrap(line)) < line.length) {
        file.truncate(size); // the next line must not continue this one
        throw new IOException("no space is left in " + directory);
      }
    }
  }

  private void rotate() throws IOException {
    for (int age = keep - 1; age >= 0; age--) {
      if (Files.exists(generation(age))) {
        Files.move(generation(age), generation(age + 1), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private Path generation(int age) {
    return directory.resolve(age == 0 ? name : name + "." + age);
  }
}
