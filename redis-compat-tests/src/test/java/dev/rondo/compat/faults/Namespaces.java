package dev.rondo.compat.faults;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Network namespaces, one a node, with two bridges in the namespace of this process: nodes reach
 * each other over one, clients reach nodes over the other. A node is cut off by taking its link off
 * the first: packets vanish silently both ways, and clients still reach it.
 *
 * <p>This process must be root in a network namespace of its own ({@code unshare -Urn}); nothing
 * outside is touched, and all of it is gone when this process ends.
 */
final class Namespaces {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final List<Process> holders = new ArrayList<>();

  Namespaces(int nodes) {
    run("ip", "link", "set", "lo", "up");
    for (String bridge : List.of("bus", "front", "apart")) {
      run("ip", "link", "add", bridge, "type", "bridge");
      run("ip", "link", "set", bridge, "up");
    }
    run("ip", "addr", "add", "10.83.0.254/24", "dev", "front");
    run("ip", "addr", "add", "10.84.0.254/24", "dev", "bus");
    for (int i = 0; i < nodes; i++) {
      addNode(i);
    }
  }

  private void addNode(int i) {
    Process holder;
    try {
      // It reports when it is in its namespace, and then waits for the end of its input.
      holder = new ProcessBuilder("unshare", "-n", "sh", "-c", "echo; exec cat").start();
      holders.add(holder);
      if (holder.getInputStream().read() < 0) {
        throw new IllegalStateException("cannot make a network namespace");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    String namespace = Long.toString(holder.pid());
    link(namespace, "bus", i, busHost(i));
    link(namespace, "front", i, clientHost(i));
    runIn(i, "ip", "link", "set", "lo", "up");
  }

  private static void link(String namespace, String bridge, int i, String host) {
    String outer = bridge + i;
    run("ip", "link", "add", outer, "type", "veth", "peer", "name", bridge, "netns", namespace);
    run("ip", "link", "set", outer, "master", bridge, "up");
    run("nsenter", "-t", namespace, "-n", "ip", "addr", "add", host + "/24", "dev", bridge);
    run("nsenter", "-t", namespace, "-n", "ip", "link", "set", bridge, "up");
  }

  /** The address under which other nodes reach a node. */
  static String busHost(int i) {
    return "10.84.0." + (i + 1);
  }

  /** The setting {@code seeds} that names all nodes. */
  static String seeds(int nodes, int port) {
    return String.join(
        ",", IntStream.range(0, nodes).mapToObj(i -> busHost(i) + ":" + port).toList());
  }

  /** The address under which clients in this process's namespace reach a node. */
  static String clientHost(int i) {
    return "10.83.0." + (i + 1);
  }

  /** What goes before a command line so that it runs in a node's namespace. */
  List<String> prefix(int i) {
    return List.of("nsenter", "-t", Long.toString(holders.get(i).pid()), "-n");
  }

  /** Starts a node in its namespace, for other nodes and for clients. */
  RondoProcess startNode(int i, int port, String... options) {
    List<String> all = new ArrayList<>(List.of(options));
    all.addAll(List.of("--port", Integer.toString(port), "--protected-mode", "no"));
    all.addAll(List.of("--bind", busHost(i) + " " + clientHost(i)));
    return RondoProcess.startIn(
        prefix(i), RondoProcess.jvmOptions("256m"), all.toArray(String[]::new));
  }

  /** Cuts a node off from the others. */
  void cutOff(int i) {
    moveTo("apart", i);
  }

  /** Lets the packets vanish that one node sends to another. */
  void cutOneWay(int from, int to) {
    runIn(
        from,
        "ip",
        "neigh",
        "replace",
        busHost(to),
        "lladdr",
        "02:00:00:00:00:99",
        "dev",
        "bus",
        "nud",
        "permanent");
  }

  /** Ends {@link #cutOneWay}. */
  void healOneWay(int from, int to) {
    runIn(from, "ip", "neigh", "del", busHost(to), "dev", "bus");
  }

  /** Brings a node back to the others. */
  void heal(int i) {
    moveTo("bus", i);
  }

  /** Lets a node reach others over a bridge, and those that are on it alone. */
  void moveTo(String bridge, int i) {
    run("ip", "link", "set", "bus" + i, "master", bridge);
  }

  /** Runs a command in a node's namespace. */
  void runIn(int i, String... command) {
    List<String> line = new ArrayList<>(prefix(i));
    line.addAll(List.of(command));
    run(line.toArray(String[]::new));
  }

  static void run(String... command) {
    Program.Result result = Program.run(LIMIT, "", List.of(command));
    if (result.exitCode() != 0) {
      throw new IllegalStateException(String.join(" ", command) + ": " + result.output());
    }
  }
}
