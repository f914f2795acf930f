package dev.rondo.compat.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The classes of the packaged server as a Java virtual machine keeps them in memory. A node that
 * maps them starts with half the processor time, and the tests start hundreds. One run of the tests
 * makes the archive once, by starting and stopping a node.
 */
final class ClassArchive {

  private static final Path FILE = make();

  private ClassArchive() {}

  /** The option of the Java virtual machine that maps the archive. */
  static String option() {
    return "-XX:SharedArchiveFile=" + FILE;
  }

  private static Path make() {
    Path file;
    try {
      Path target = Files.createDirectories(Path.of("target").toAbsolutePath());
      file = Files.createTempDirectory(target, "classes-").resolve("server.jsa");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> options =
        List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:ArchiveClassesAtExit=" + file);
    try (RondoProcess node = RondoProcess.start(options)) {
      try (RawClient client = node.connect()) {
        client.call("SET", "k", "v");
        client.call("EVAL", "return redis.call('GET', KEYS[1])", "1", "k");
      }
      node.terminate(); // the archive is written at its end
    }
    return file;
  }
}
