package dev.rondo.compat.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.junit.process.ChildProcess;
import dev.rondo.storage.Effort;
import dev.rondo.storage.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Rondo node, run from the directory of jars that the server module packages.
 *
 * <p>System properties: {@code rondo.lib} names that directory (default {@code
 * ../server/target/rondo/lib}), {@code rondo.java} the Java executable (default: the one that runs
 * the tests), and {@code rondo.loops} the number of event loops (default: 2). The last also turns
 * on the optimizing compiler, which exposes a missing {@code volatile}.
 */
public final class RondoProcess extends ServerProcess {

  static final String MEMBER_HEAP = "256m";

  /**
   * Beside the nodes of other tests, even a young collection stops a node for over half a second. A
   * suspicion would then fail the writes that others have forwarded to it.
   */
  static final String ACCEPTABLE_PAUSE_MILLIS = "5000";

  private static final @Nullable Integer LOOPS = Integer.getInteger("rondo.loops");
  private static final String HEAP = "512m";
  private static final String MAIN = "dev.rondo.server.Main";

  private static final Duration RETIRE_LIMIT = Duration.ofSeconds(60);

  private static final Duration PLAN_LIMIT = Duration.ofSeconds(60);
  private static final Map<String, List<String>> OPTIONS_BY_MEMORY = new ConcurrentHashMap<>();
  private static final List<String> LOW_PRIORITY = List.of("nice", "-n", "3");

  private final List<String> prefix;
  private final List<String> jvmOptions;
  private final List<String> options;

  private Path lib;
  private @Nullable WarmJvm warm;

  private RondoProcess(
      Path lib, List<String> prefix, List<String> jvmOptions, List<String> options) {
    super("rondo");
    this.lib = lib;
    this.prefix = List.copyOf(prefix);
    this.jvmOptions = List.copyOf(jvmOptions);
    this.options = List.copyOf(options);
  }

  /**
   * Starts a node on a free port, with 512 MB of heap.
   *
   * @param options further options, as on its command line
   * @throws IllegalStateException if it isn't packaged or doesn't start
   */
  public static RondoProcess start(String... options) {
    return start(jvmOptions(HEAP), options);
  }

  /**
   * Options for a node that does not run for long: with a heap of this size, and ready soon,
   * because a test waits for that more often than for anything else.
   */
  public static List<String> jvmOptions(String heap) {
    // a small young generation touches few new pages
    return withQuickStart(List.of("-Xmx" + heap, "-Xmn16m", "-XX:+UseSerialGC"));
  }

  private static List<String> withQuickStart(List<String> jvmOptions) {
    return Stream.concat(jvmOptions.stream(), QuickStart.options().stream()).toList();
  }

  /** Starts a node whose Java virtual machine gets {@code jvmOptions}. */
  public static RondoProcess start(List<String> jvmOptions, String... options) {
    return startIn(List.of(), jvmOptions, options);
  }

  /**
   * Starts a node elsewhere, for instance in a network namespace.
   *
   * @param prefix the command that runs the command line given behind it, as itself
   */
  public static RondoProcess startIn(
      List<String> prefix, List<String> jvmOptions, String... options) {
    return startFrom(libDirectory(), prefix, jvmOptions, List.of(options));
  }

  /** Starts a node of the version whose jars are in {@code lib}. */
  static RondoProcess startFrom(
      Path lib, List<String> prefix, List<String> jvmOptions, List<String> options) {
    if (!Files.isDirectory(lib)) {
      throw new IllegalStateException("no packaged server in " + lib);
    }
    RondoProcess rondo = new RondoProcess(lib, prefix, jvmOptions, options);
    rondo.start();
    return rondo;
  }

  /**
   * Starts the nodes of a cluster at the same time. Otherwise the first ones may found a ring,
   * which the others have to join.
   *
   * @param start starts a node, which is counted from 0
   */
  public static List<RondoProcess> startAll(int count, IntFunction<RondoProcess> start) {
    List<CompletableFuture<RondoProcess>> nodes =
        IntStream.range(0, count)
            .mapToObj(i ->
                CompletableFuture.supplyAsync(() -> start.apply(i), Thread::startVirtualThread))
            .toList();
    try {
      return nodes.stream().map(CompletableFuture::join).toList();
    } catch (CompletionException e) {
      for (CompletableFuture<RondoProcess> node : nodes) {
        var _ = node.thenAccept(RondoProcess::close);
      }
      throw e;
    }
  }

  /** Closes nodes at the same time, so that none hands its work to another. */
  public static void closeAll(List<RondoProcess> nodes) {
    CompletableFuture.allOf(
            nodes.stream()
                .map(node -> CompletableFuture.runAsync(node::close, Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  /** Stops the node as an operator does, and starts the current version on its data. */
  public void upgrade() {
    upgradeTo(libDirectory());
  }

  /** The same with the version whose jars are in {@code newLib}. */
  public void upgradeTo(Path newLib) {
    if (isAlive()) {
      terminate();
    }
    lib = newLib;
    restart();
  }

  /** Whether the node was last started with the jars in a directory. */
  public boolean runs(Path someLib) {
    return lib.equals(someLib);
  }

  /** Stops the node in order. It gets SIGTERM only if its process cannot be kept. */
  public void shutDown() {
    if (!isAlive()) {
      throw new IllegalStateException(this + " has ended by itself");
    }
    if (warm == null) {
      terminate();
    } else {
      stop();
    }
  }

  /**
   * Starts a node that has so much memory, with the options that the launcher would give its Java
   * virtual machine.
   *
   * @param nodeMemory the setting {@code node-memory}, for instance 512mb
   */
  public static RondoProcess startWithMemory(String nodeMemory, String... options) {

    List<String> all = new ArrayList<>(List.of("--node-memory", nodeMemory));
    all.addAll(List.of(options));
    return start(jvmOptionsFor(nodeMemory), all.toArray(new String[0]));
  }

  static List<String> jvmOptionsFor(String nodeMemory) {
    return withQuickStart(
        OPTIONS_BY_MEMORY.computeIfAbsent(nodeMemory, RondoProcess::launcherOptions));
  }

  private static List<String> launcherOptions(String nodeMemory) {
    Program.Result computed = command(PLAN_LIMIT, "jvm-options", "--node-memory", nodeMemory);
    if (computed.exitCode() != 0) {
      throw new IllegalStateException(computed.output());
    }
    return List.of(computed.output().strip().split("\\s+"));
  }

  /** Runs a command of the command line, such as {@code status}, to its end. */
  public static Program.Result command(Duration limit, String... words) {
    if (Effort.IS_FULL) {
      return command("1g", limit, words);
    }
    try {
      Path output = Files.createTempFile(Path.of("target").toAbsolutePath(), "command-", ".txt");
      OptionalInt exitCode =
          WarmJvm.begin(javaOfCommands("1g"), List.of(words), output).awaitEnd(limit);
      String printed = Files.readString(output, ISO_8859_1);
      Files.delete(output);
      return new Program.Result(
          exitCode.orElseThrow(
              () -> new IllegalStateException(List.of(words) + " did not end: " + printed)),
          printed);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The same with a heap of this size. */
  public static Program.Result command(String heap, Duration limit, String... words) {
    return Program.run(limit, "", cli(heap, words));
  }

  /**
   * Begins a command of the command line, which reads what the caller writes to it.
   *
   * @param output takes what it prints
   */
  public static Process begin(Path output, String... words) {

    try {
      return builder(cli("1g", words)).redirectOutput(output.toFile()).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether there is something to run. */
  public static boolean isPackaged() {
    return Files.isDirectory(libDirectory());
  }

  /** Skips a test when there is nothing to run. */
  public static void requirePackaged() {
    Prerequisites.require(isPackaged(), "the packaged server is missing in " + libDirectory());
  }

  /** Where the packaged server's jars are expected. */
  public static Path libDirectory() {
    return Path.of(System.getProperty("rondo.lib", "../server/target/rondo/lib"))
        .toAbsolutePath()
        .normalize();
  }

  private static List<String> javaOfCommands(String heap) {
    List<String> line = new ArrayList<>(LOW_PRIORITY);
    line.add(java());
    line.addAll(coverageAgents());
    line.addAll(jvmOptions(heap));
    return line;
  }

  private static List<String> cli(String heap, String... words) {
    List<String> line = javaOfCommands(heap);
    line.addAll(List.of("-cp", classPath(), MAIN));
    line.addAll(List.of(words));
    return line;
  }

  static String java() {
    return System.getProperty(
        "rondo.java", Path.of(System.getProperty("java.home"), "bin", "java").toString());
  }

  /** Set by {@code scripts/dev/coverage}, in the environment so that the drills inherit it. */
  private static List<String> coverageAgents() {
    String agents = System.getenv().getOrDefault("COVERAGE_AGENTS", "");
    return agents.isEmpty() ? List.of() : List.of(agents.split(" "));
  }

  static String classPath() {
    return libDirectory().resolve("*").toString();
  }

  /** In an ordinary build, nodes without special needs take over the processes of earlier ones. */
  @Override
  Process spawn(Path printed) throws IOException {
    boolean isUsual =
        !options.contains("--logfile")
            && lib.equals(libDirectory())
            && QuickStart.isPrepared()
            && jvmOptions.equals(jvmOptions(options.contains("--seeds") ? MEMBER_HEAP : HEAP));
    warm = isUsual && !Effort.IS_FULL ? WarmJvm.begin(javaOfNode(), arguments(), printed) : null;
    return warm != null ? warm.process() : super.spawn(printed);
  }

  @Override
  void retire() throws IOException {
    if (warm == null) {
      super.retire();
    } else {
      warm.stop();
      if (!warm.awaitEnd(RETIRE_LIMIT).equals(OptionalInt.of(0))) {
        throw new IllegalStateException(this + " did not stop in order");
      }
    }
  }

  @Override
  List<String> commandLine() {
    List<String> line = javaOfNode();
    line.addAll(List.of("-cp", lib.resolve("*").toString(), MAIN));
    line.addAll(arguments());
    return line;
  }

  private List<String> javaOfNode() {
    List<String> line = new ArrayList<>(prefix);
    if (!options.contains("--seeds")) {
      line.addAll(LOW_PRIORITY); // the nodes of other tests' clusters would suspect each other
    }
    line.add(java());
    line.addAll(coverageAgents());
    line.addAll(jvmOptions);
    if (LOOPS != null) {
      // the last value of an option counts; each compiler needs a thread
      line.addAll(List.of("-XX:TieredStopAtLevel=4", "-XX:CICompilerCount=2"));
    }
    if (!lib.equals(libDirectory())) {
      // with an archive of other jars, Java does not use its own either
      line.removeIf(option -> option.startsWith("-XX:SharedArchiveFile="));
    }
    line.add("-Dio.netty.leakDetection.level=" + (Effort.IS_FULL ? "advanced" : "simple"));
    return line;
  }

  private List<String> arguments() {
    List<String> line = new ArrayList<>(List.of("server"));
    line.addAll(List.of("--port", "0", "--dir", dataDirectory().toString()));
    if (options.stream()
        .noneMatch(option -> option.equals("--config") || option.endsWith(".conf"))) {
      // races between loops show on two cores, too
      line.addAll(List.of("--io-threads", Objects.requireNonNullElse(LOOPS, 2).toString()));
      if (lib.equals(libDirectory())) {
        line.addAll(List.of("--io-threads-busy-percent", "0")); // however light the load is
      }
      if (!Effort.IS_FULL) {
        line.addAll(List.of("--min-free-disk", "4mb")); // so it writes a smaller reserve
      }
    }
    if (options.contains("--seeds") && lib.equals(libDirectory())) {
      line.addAll(List.of("--warm-up-time", "0")); // it would take most of each restart's time
      line.addAll(List.of("--slow-node-delay", "0")); // the load of the machine decides no test
      if (prefix.isEmpty()) { // nodes in namespaces are there to be cut off
        line.addAll(List.of("--cluster-acceptable-pause", ACCEPTABLE_PAUSE_MILLIS));
      }
    }
    if (options.contains("--seeds") && !options.contains("--cluster-secret")) {
      line.addAll(List.of("--cluster-secret", "of the tests"));
    }
    line.addAll(options);
    return line;
  }

  @Override
  Optional<Integer> readyPort(String output) {
    return ChildProcess.portOfRondo(output);
  }

  /** Netty reports buffers that were dropped without being released. */
  @Override
  Optional<String> complaint(String output) {
    int leak = output.indexOf("LEAK: ");
    return leak < 0
        ? Optional.empty()
        : Optional.of(output.substring(leak, Math.min(leak + 4_000, output.length())));
  }

  @Override
  public Stream<String> ownClients() {
    try (RawClient client = connect()) {
      return client.call("THISNODE", "CLIENT", "LIST").string().lines();
    }
  }
}
