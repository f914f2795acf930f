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
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * Lets a node start with less than half the CPU time, because the tests start hundreds: its classes
 * are mapped from an archive, RocksDB's library is unpacked already, and only the quick compiler
 * runs. The first test process after a build makes the files.
 */
public final class QuickStart {

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";
  private static final List<String> COMMANDS =
      List.of(
          "MSET # v l# w",
          "SET # v EX 100",
          "GET #",
          "HSET h# f v",
          "RENAME h# l#",
          "EVAL return(redis.call('DEL',KEYS[1])) 1 #",
          "PUBLISH # m");
  private static final Path DIRECTORY = Path.of("target", "quick-start").toAbsolutePath();
  private static final Path ARCHIVE = DIRECTORY.resolve("server-" + Runtime.version() + ".jsa");

  /** The options that also suit other programs than Rondo. */
  public static final List<String> ANY_PROGRAM =
      List.of(
          QUICK_COMPILER,
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-XX:MetaspaceSize=128m", // no full collection, during which others would suspect a node
          "-Dio.netty.jfr.enabled=false");

  private static volatile boolean isPrepared;

  private QuickStart() {}

  /** The options of the Java virtual machine. */
  static synchronized List<String> options() {
    if (!isPrepared) {
      prepare();
      isPrepared = true;
    }
    List<String> options = new ArrayList<>(ANY_PROGRAM);
    options.addAll(
        List.of(
            "-XX:SharedArchiveFile=" + ARCHIVE,
            "-Xlog:cds*=off", // its warnings would mix with the output of commands
            "-Djava.library.path=" + DIRECTORY));
    return options;
  }

  /** False while the archive is being made. */
  static boolean isPrepared() {
    return isPrepared;
  }

  private static void prepare() {
    try (FileChannel lock =
        FileChannel.open(
            Files.createDirectories(DIRECTORY).resolve("lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      FileLock _ = lock.lock(); // until the channel is closed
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

  /** The classes that a member of a cluster loads while it serves, and while it stops. */
  private static Path loadedClasses() {
    Path list = DIRECTORY.resolve("classes.txt");
    List<Integer> ports = RondoCluster.freePorts(2);
    List<RondoProcess> nodes = RondoProcess.startAll(2, i -> startMember(ports, i, list));
    try (RondoProcess node = nodes.get(0);
        RondoProcess other = nodes.get(1)) {
      Awaitility.await().atMost(LIMIT).until(() -> RondoCluster.upNodes(node) == 2);
      use(node);
      use(other);
      other.kill9();
      node.terminate();
    }
    return list;
  }

  private static RondoProcess startMember(List<Integer> ports, int i, Path list) {
    List<String> jvm = new ArrayList<>(ANY_PROGRAM);
    jvm.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC"));
    if (i == 0) {
      jvm.add("-XX:DumpLoadedClassList=" + list);
    }
    String seeds = "127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1);
    return RondoProcess.start(
        jvm, "--port", ports.get(i).toString(), "--bind", "127.0.0.1", "--seeds", seeds);
  }

  /** Several keys, so that each node coordinates some. */
  private static void use(RondoProcess node) {
    try (RawClient client = RawClient.connect(node.address(), LIMIT)) {
      for (char key = 'a'; key < 'i'; key++) {
        for (String command : COMMANDS) {
          client.call(command.replace('#', key).split(" "));
        }
      }
      for (String command : List.of("INFO", "DOCTOR", "DBSIZE", "FLUSHALL")) {
        client.call(command);
      }
    }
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
