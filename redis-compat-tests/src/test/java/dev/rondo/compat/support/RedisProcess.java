package dev.rondo.compat.support;

import dev.rondo.storage.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A real {@code redis-server}, without persistence, found on the {@code PATH}. */
public final class RedisProcess extends ServerProcess {

  private final Path executable;
  private final List<String> options;
  private Optional<Path> sentinelFile = Optional.empty();
  private int wantedPort;

  private RedisProcess(Path executable, List<String> options) {
    super("redis");
    this.executable = executable;
    this.options = List.copyOf(options);
  }

  /**
   * Starts {@code redis-server} on a free port. Skips the test if there is none.
   *
   * @param options further options, as on its command line
   * @throws IllegalStateException if it does not start
   */
  public static RedisProcess start(String... options) {
    Path executable = Prerequisites.requireProgram("redis-server");
    RedisProcess redis = new RedisProcess(executable, List.of(options));
    redis.start();
    return redis;
  }

  /**
   * Starts the Redis 8 that the variable {@code REDIS8_SERVER} names, or that {@code
   * scripts/dev/install-redis} has installed, or that is on the {@code PATH}. Skips the test if
   * there is none.
   */
  public static RedisProcess startVersion8(String... options) {
    RedisProcess redis = new RedisProcess(requireVersion8(), List.of(options));
    redis.start();
    return redis;
  }

  /** Starts a Sentinel of Redis 8 that monitors a master alone. */
  public static RedisProcess startSentinel(String name, RedisProcess master) throws IOException {
    RedisProcess sentinel = new RedisProcess(requireVersion8(), List.of("--sentinel"));
    sentinel.sentinelFile =
        Optional.of(
            Files.writeString(
                master.dataDirectory().resolve("sentinel.conf"),
                "sentinel monitor %s 127.0.0.1 %d 1\n".formatted(name, master.port())));
    sentinel.start();
    return sentinel;
  }

  /** Returns the path of Redis 8, and skips the test if there is none. */
  public static Path requireVersion8() {
    Optional<Path> executable =
        Stream.of(
                Optional.ofNullable(System.getenv("REDIS8_SERVER")).map(Path::of),
                Optional.of(Path.of("../.redis8/bin/redis-server").toAbsolutePath()),
                Prerequisites.findProgram("redis-server"))
            .flatMap(Optional::stream)
            .filter(Files::isExecutable)
            .filter(RedisProcess::isVersion8)
            .findFirst();
    Prerequisites.require(
        executable.isPresent(), "Redis 8 is not installed, see scripts/dev/install-redis");
    return executable.orElseThrow();
  }

  private static boolean isVersion8(Path executable) {
    return Program.run(Duration.ofSeconds(30), "", List.of(executable.toString(), "--version"))
        .output()
        .contains(" v=8.");
  }

  @Override
  List<String> commandLine() {
    wantedPort = freePort();
    List<String> line = new ArrayList<>();
    line.add(executable.toString());
    sentinelFile.ifPresent(file -> line.add(file.toString()));
    line.addAll(List.of("--port", Integer.toString(wantedPort)));
    line.addAll(List.of("--bind", "127.0.0.1", "--dir", dataDirectory().toString()));
    line.addAll(List.of("--save", "", "--appendonly", "no"));
    line.addAll(options);
    return line;
  }

  @Override
  Optional<Integer> readyPort(String output) {
    return output.contains(sentinelFile.isPresent() ? "+monitor" : "Ready to accept connections")
        ? Optional.of(wantedPort)
        : Optional.empty();
  }

  @Override
  boolean worthAnotherAttempt(String output) {
    return output.contains("Address already in use");
  }

  /** Redis reads port 0 as "no TCP", so a free one has to be found for it; it may be lost again. */
  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
