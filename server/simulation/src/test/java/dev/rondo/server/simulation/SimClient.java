package dev.rondo.server.simulation;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The client of all workloads. It chooses nodes and pauses, sends commands, and records each as an
 * {@link Exchange}. The checkers that judge these are listed in the package's Javadoc.
 *
 * @param isUsed the nodes to which it connects
 */
record SimClient(SimCluster cluster, RandomGenerator random, Predicate<SimMember> isUsed) {
  /** Between the values of two commands, so that increments do not make one out of the other. */
  static final int INCREMENTS = 1000;

  SimClient(SimCluster cluster, Predicate<SimMember> isUsed) {
    this(cluster, cluster.simulation.newRandom(), isUsed);
  }

  /** The longest pause of a client that runs for long. It is longer in an ordinary build. */
  static Duration thinking(int fullMillis) {
    return Duration.ofMillis(Effort.of(4 * fullMillis, fullMillis));
  }

  /** So many names of keys. */
  static List<String> keys(String name, int count) {
    return IntStream.range(0, count).mapToObj(i -> name + i).toList();
  }

  /** Sends a command to a node that runs, and runs {@code next} after the answer. */
  static Exchange send(
      SimCluster cluster, SimMember at, Level level, String line, Consumer<Exchange> next) {
    // a flush comes from an operator; on a shared connection it would stop the requests that race
    // with it
    boolean isShared = cluster.sharesConnections && !line.startsWith("FLUSH");
    SimConnection connection =
        isShared ? at.sharedConnection(level) : at.connect(Witness.NONE, level);
    return send(
        cluster,
        connection,
        new Exchange(at.toString(), level, line, cluster.simulation.nowNanos()),
        next);
  }

  /** Sends a command or a pipeline at QUORUM, and runs the simulation until the answer. */
  static Exchange await(SimCluster cluster, SimMember at, String line) {
    Exchange exchange = send(cluster, at, Level.Named.QUORUM, line, _ -> {});
    cluster.simulation.runUntil("the answer", Duration.ofSeconds(10), exchange::hasEnded);
    return exchange;
  }

  /** Sends a command whose versions the {@link History} follows, on a connection of its own. */
  static Operation send(
      SimCluster cluster, SimMember at, SimCommand command, Consumer<Operation> next) {
    Operation operation = cluster.history.begin(command, at);
    return send(
        cluster,
        at.connect(cluster.history.witnessOf(operation), command.level()),
        operation,
        next);
  }

  /** Sends a command behind those that are in flight on a connection. */
  static <E extends Exchange> E send(
      SimCluster cluster, SimConnection connection, E exchange, Consumer<E> next) {
    connection.send(
        List.of(exchange.line().split(Model.THEN)),
        answer -> {
          exchange.end(answer, cluster.simulation.nowNanos());
          cluster.simulation.trace(
              exchange.node + ": " + exchange.line() + " -> " + answer.text(), 0);
          next.accept(exchange);
        });
    return exchange;
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** One of its nodes, which may be down. */
  SimMember anyNode() {
    return any(cluster.present().stream().filter(isUsed).toList());
  }

  /**
   * Makes one request after the other, for some time.
   *
   * @param thinking the longest pause before a request
   * @param request runs its argument when it has ended
   */
  void repeat(Duration thinking, Duration duration, Consumer<Runnable> request) {
    repeatUntil(cluster.clientEndNanos(duration), thinking, request);
  }

  private void repeatUntil(long endNanos, Duration thinking, Consumer<Runnable> request) {
    after(
        Duration.ofNanos(random.nextLong(thinking.toNanos() + 1)),
        () -> {
          if (cluster.simulation.nowNanos() < endNanos) {
            request.accept(() -> repeatUntil(endNanos, thinking, request));
          }
        });
  }

  void after(Duration pause, Runnable step) {
    var _ = cluster.simulation.after(pause.toNanos(), "a client", step);
  }
}
