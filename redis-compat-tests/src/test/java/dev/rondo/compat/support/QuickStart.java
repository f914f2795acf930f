package dev.rondo.compat.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * Lets a node start with less than half the processor time, because the tests start hundreds: its
 * classes are mapped from an archive, RocksDB's library is unpacked already, and only the quick
 * compiler runs, and early. The first test process after a build makes the files.
 */
final class QuickStart {

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";
  private static final Path DIRECTORY = Path.of("target", "quick-start").toAbsolutePath();
  private static final Path ARCHIVE = DIRECTORY.resolve("server-" + Runtime.version() + ".jsa");

  private static boolean isPrepared;

  private QuickStart() {}

  /** The options of the Java virtual machine. */
  static synchronized List<String> options() {
    if (!isPrepared) {
      prepare();
      isPrepared = true;
    }
    return List.of(
        QUICK_COMPILER,
        "-XX:CompileThresholdScaling=0.3",
        // otherwise compiling takes a quarter of a short life
        "-XX:C1MaxInlineSize=12",
        "-XX:C1MaxInlineLevel=2",
        "-XX:-RangeCheckElimination",
        "-Dio.netty.jfr.enabled=false",
        "-XX:-UsePerfData",
        "-XX:SharedArchiveFile=" + ARCHIVE,
        "-Djava.library.path=" + DIRECTORY);
  }

  private static void prepare() {
    try (FileChannel lock =
        FileChannel.open(
            Files.createDirectories(DIRECTORY).resolve("lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      FileLock unused = lock.lock(); // until the channel is closed
      if (ARCHIVE.toFile().lastModified() < RondoProcess.libDirectory().toFile().lastModified()) {
        unpackLibrary();
        archive(loadedClasses());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** On other systems RocksDB does not find its library here, and unpacks it as usual. */
  private static void unpackLibrary() throws IOException {
    String name = "librocksdbjni-linux64.so";
    try (DirectoryStream<Path> jars =
            Files.newDirectoryStream(RondoProcess.libDirectory(), "rocksdbjni-*.jar");
        FileSystem jar = FileSystems.newFileSystem(jars.iterator().next())) {
      Files.copy(jar.getPath(name), DIRECTORY.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** The node is a cluster of one, so that it loads the classes of clusters, too. */
  private static Path loadedClasses() {
    Path list = DIRECTORY.resolve("classes.txt");
    String port = RondoCluster.freePorts(1).get(0).toString();
    try (RondoProcess node =
        RondoProcess.start(
            List.of("-Xmx256m", QUICK_COMPILER, "-XX:DumpLoadedClassList=" + list),
            "--port",
            port,
            "--bind",
            "127.0.0.1",
            "--seeds",
            "127.0.0.1:" + port)) {
      Awaitility.await().atMost(LIMIT).until(() -> RondoCluster.upNodes(node) == 1);
      try (RawClient client = node.connect()) {
        client.call("MSET", "k", "v", "l", "w");
        client.call("SET", "k", "v");
        client.call("HSET", "h", "f", "v");
        client.call("INFO");
        client.call("EVAL", "return redis.call('GET', KEYS[1])", "1", "k");
      }
      node.terminate();
    }
    return list;
  }

  private static void archive(Path classes) {
    Program.Result result =
        Program.run(
            LIMIT,
            "",
            List.of(
                RondoProcess.java(),
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + classes,
                "-XX:SharedArchiveFile=" + ARCHIVE,
                "-cp",
                RondoProcess.classPath()));
    if (result.exitCode() != 0) {
      throw new IllegalStateException(result.output());
    }
  }
}
