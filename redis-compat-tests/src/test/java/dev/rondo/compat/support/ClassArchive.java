package dev.rondo.compat.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * The classes of the packaged server as a Java virtual machine keeps them in memory. A node that
 * maps them starts with half the processor time, and the tests start hundreds. The first test
 * process after a build makes the archive, by starting and stopping a node.
 */
final class ClassArchive {
  private static final Path FILE = find();

  private ClassArchive() {}

  /** The option of the Java virtual machine that maps the archive. */
  static String option() {
    return "-XX:SharedArchiveFile=" + FILE;
  }

  private static Path find() {
    try {
      Path target = Files.createDirectories(Path.of("target").toAbsolutePath());
      Path file = target.resolve("server-" + Runtime.version() + ".jsa");
      try (FileChannel lock =
          FileChannel.open(
              target.resolve("server.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        FileLock unused = lock.lock(); // until the channel is closed
        if (file.toFile().lastModified() < RondoProcess.libDirectory().toFile().lastModified()) {
          make(file);
        }
      }
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The node is a cluster of one, so that it loads the classes of clusters, too. */
  private static void make(Path file) {
    List<String> options =
        List.of(
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:ArchiveClassesAtExit=" + file);
    String port = RondoCluster.freePorts(1).get(0).toString();
    try (RondoProcess node =
        RondoProcess.start(
            options, "--port", port, "--bind", "127.0.0.1", "--seeds", "127.0.0.1:" + port)) {
      // another thread would wait until this class is initialized
      Awaitility.await()
          .pollInSameThread()
          .atMost(Duration.ofMinutes(1))
          .until(() -> RondoCluster.upNodes(node) == 1);
      try (RawClient client = node.connect()) {
        client.call("SET", "k", "v");
        client.call("HSET", "h", "f", "v");
        client.call("INFO");
        client.call("EVAL", "return redis.call('GET', KEYS[1])", "1", "k");
      }
      node.terminate(); // the archive is written at its end
    }
  }
}
