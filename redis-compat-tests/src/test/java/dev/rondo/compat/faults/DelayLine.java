package dev.rondo.compat.faults;

import dev.rondo.compat.support.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * A second bridge, {@value #BRIDGE}, beside the one over which nodes reach each other, and a line
 * between the two on which every packet takes a while. VDE's wirefilter holds the packets back, for
 * which no module of the kernel is needed. To be made in the namespace of {@link Namespaces}.
 */
final class DelayLine implements AutoCloseable {
  /** Where nodes are that are far from the others. */
  static final String BRIDGE = "far";

  /** The programs this needs; Debian has them in the packages vde-switch and vde-wirefilter. */
  static final List<String> PROGRAMS = List.of("vde_switch", "wirefilter");

  /** Creates the ends of the line. Some containers reserve it for root. */
  static final Path DEVICE = Path.of("/dev/net/tun");

  private static final String FAR_END = "line-far";
  private static final String NEAR_END = "line-near";
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final List<Process> processes = new ArrayList<>();
  private final Path directory;

  /**
   * @param oneWay how long a packet takes in either direction
   */
  DelayLine(Duration oneWay) {
    try {
      directory = Files.createTempDirectory("line");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Namespaces.run("ip", "link", "add", BRIDGE, "type", "bridge");
    Namespaces.run("ip", "link", "set", BRIDGE, "up");
    String socket = directory.resolve("switch").toString();
    start("vde_switch", "--hub", "--tap", FAR_END, "--sock", socket);
    awaitLink(FAR_END);
    Awaitility.await().atMost(LIMIT).until(() -> Files.exists(directory.resolve("switch/ctl")));
    start(
        "wirefilter", "-v", socket + ":tap://" + NEAR_END, "-d", Long.toString(oneWay.toMillis()));
    awaitLink(NEAR_END);
    Namespaces.run("ip", "link", "set", FAR_END, "master", BRIDGE, "up");
    mend();
  }

  /** Both end with their input, which stays open as long as this process. */
  private void start(String... command) {
    try {
      processes.add(
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void awaitLink(String name) {
    Awaitility.await(name)
        .atMost(LIMIT)
        .until(() -> Program.run(LIMIT, "", List.of("ip", "link", "show", name)).exitCode() == 0);
  }

  /** Nothing passes any more, and no connection is closed. */
  void cut() {
    Namespaces.run("ip", "link", "set", NEAR_END, "master", "apart", "up");
  }

  /** Packets pass again. */
  void mend() {
    Namespaces.run("ip", "link", "set", NEAR_END, "master", "bus", "up");
  }

  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
    Namespaces.run("ip", "link", "del", BRIDGE);
    Namespaces.run("rm", "-rf", directory.toString());
  }
}
