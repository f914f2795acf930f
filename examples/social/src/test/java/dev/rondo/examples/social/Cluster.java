package dev.rondo.examples.social;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.util.FileSystemUtils;

/** Some nodes of Rondo on this machine, which {@code scripts/cluster} runs. */
final class Cluster implements AutoCloseable {
  private static final int NODES = 3;
  private static final Path SCRIPT = Path.of("..", "..", "scripts", "cluster");

  /** The nodes' ports begin here, and their Sentinel ports follow. */
  private final int port = freePort();

  private final Path data;

  /** Three nodes with Sentinel ports. */
  Cluster() {
    this(port -> List.of("" + NODES, "--sentinel-port", "" + (port + NODES), "--"));
  }

  /**
   * @param options those of the script's {@code start} for a first port, up to the server's
   */
  private Cluster(IntFunction<List<String>> options) {
    try {
      data = Files.createTempDirectory("social");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> words = new ArrayList<>(options.apply(port));
    words.addAll(1, List.of("--port", Integer.toString(port)));
    words.addAll(List.of("--node-memory", "512mb"));
    run("start", words);
  }

  /** Two regions of one node each, which serve alone when the link between them is cut. */
  static Cluster ofTwoRegions() {
    String layout = "2 --data-centres 2 --wan-delay 70 --";
    String levels = " --consistency-read local_quorum --consistency-write local_quorum";
    return new Cluster(port -> List.of((layout + levels).split(" ")));
  }

  /** The client port of a node, counted from 1. */
  int port(int node) {
    return port + node - 1;
  }

  /** Cuts the link between the regions. */
  void cut() {
    run("cut", List.of());
  }

  void heal() {
    run("heal", List.of());
  }

  /** The addresses of their Sentinel ports, as Spring's settings want them. */
  String sentinels() {
    return IntStream.range(port + NODES, port + 2 * NODES)
        .mapToObj(each -> "127.0.0.1:" + each)
        .collect(Collectors.joining(","));
  }

  /** Gives the node with this port a command of the script, such as kill or pause. */
  void apply(String command, int nodePort) {
    run(command, List.of(Integer.toString(nodePort - port + 1)));
  }

  /** Waits until all nodes are in service. */
  void await() {
    run("await", List.of());
  }

  @Override
  public void close() {
    run("stop", List.of());
    FileSystemUtils.deleteRecursively(data.toFile());
  }

  private void run(String name, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(SCRIPT.toString(), name));
    command.addAll(arguments);
    int end = command.contains("--") ? command.indexOf("--") : command.size();
    command.addAll(end, List.of("--dir", data.toString()));
    try {
      int status = new ProcessBuilder(command).inheritIO().start().waitFor();
      if (status != 0) {
        throw new IllegalStateException(String.join(" ", command) + " failed");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The first of some free ports, whose direct ports are below those of outgoing connections. */
  private static int freePort() {
    for (int port = 11_000; port < 12_700; port += 10) {
      if (IntStream.range(port, port + 2 * NODES).allMatch(Cluster::isFree)) {
        return port;
      }
    }
    throw new IllegalStateException("no free ports");
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
