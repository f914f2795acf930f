package dev.rondo.examples.social;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.util.FileSystemUtils;

/** Three nodes of Rondo on this machine, which {@code scripts/cluster} runs. */
final class Cluster implements AutoCloseable {
  private static final int NODES = 3;
  private static final Path SCRIPT = Path.of("..", "..", "scripts", "cluster");

  /** The nodes' ports begin here, and their Sentinel ports follow. */
  private final int port = freePort();

  private final Path data;

  Cluster() {
    try {
      data = Files.createTempDirectory("social");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    run(
        "start",
        Integer.toString(NODES),
        "--port",
        Integer.toString(port),
        "--sentinel-port",
        Integer.toString(port + NODES));
  }

  /** The addresses of their Sentinel ports, as Spring's settings want them. */
  String sentinels() {
    return IntStream.range(port + NODES, port + 2 * NODES)
        .mapToObj(each -> "127.0.0.1:" + each)
        .collect(Collectors.joining(","));
  }

  /** Gives the node with this port a command of the script, such as kill or pause. */
  void apply(String command, int nodePort) {
    run(command, Integer.toString(nodePort - port + 1));
  }

  /** Waits until all nodes are in service. */
  void await() {
    run("await");
  }

  @Override
  public void close() {
    run("stop");
    FileSystemUtils.deleteRecursively(data.toFile());
  }

  private void run(String... arguments) {
    List<String> command = new ArrayList<>(List.of(SCRIPT.toString()));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--dir", data.toString()));
    if (arguments[0].equals("start")) {
      command.addAll(List.of("--", "--node-memory", "512mb"));
    }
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

  /** A free port below those that the system gives to clients; the next ones are free as well. */
  private static int freePort() {
    for (int port = 21_000; port < 31_000; port += 10) {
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
