package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Linearizability;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Clients that send commands on a few keys to varying nodes, and the checks of their answers. */
final class Traffic {
  private static final int MEMBERS = 6;

  /** Between two values, so that increments do not make one out of the other. */
  private static final int INCREMENTS = 1000;

  private final SimCluster cluster;
  private final Simulation simulation;
  private final RandomGenerator random;
  private final List<Exchange> exchanges = new ArrayList<>();
  private final List<Call> unseen = new ArrayList<>();
  private final Linearizability check = new Linearizability(Duration.ZERO);

  private final Level level;
  private final Predicate<SimMember> isUsed;

  Traffic(SimCluster cluster) {
    this(cluster, Level.Named.QUORUM, member -> true);
  }

  /**
   * @param isUsed the nodes to which the clients connect
   */
  Traffic(SimCluster cluster, Level level, Predicate<SimMember> isUsed) {
    this.level = level;
    this.isUsed = isUsed;
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.random = simulation.newRandom();
  }

  /**
   * Starts clients that send one command at a time.
   *
   * @param patterns each as likely as any other; {@code $} becomes a new number, and {@code %} one
   *     of a few members
   * @param thinking the longest pause between an answer and the next command
   */
  Traffic start(int clients, List<String> patterns, Duration thinking, Duration duration) {
    long endNanos = cluster.clientEndNanos(duration);
    for (int i = 0; i < clients; i++) {
      think("client " + ++cluster.clients, patterns, thinking, endNanos);
    }
    return this;
  }

  private void think(String client, List<String> patterns, Duration thinking, long endNanos) {
    Runnable again = () -> think(client, patterns, thinking, endNanos);
    var unused =
        simulation.after(
            1 + random.nextLong(thinking.toNanos()),
            client,
            () -> {
              if (simulation.nowNanos() < endNanos) {
                send(client, patterns.get(random.nextInt(patterns.size())), again);
              }
            });
  }

  private void send(String client, String pattern, Runnable next) {
    List<SimMember> present = cluster.present().stream().filter(isUsed).toList();
    SimMember at = present.get(random.nextInt(present.size()));
    if (at.takesClients()) {
      String line =
          pattern
              .replace("$", "" + (exchanges.size() + 1) * INCREMENTS)
              .replace("%", "m" + random.nextInt(MEMBERS));
      send(client, at, line, next);
    } else {
      next.run();
    }
  }

  private Exchange send(String client, SimMember at, String line, Runnable next) {
    Exchange exchange = new Exchange(client + " at " + at, line, simulation.nowNanos());
    exchanges.add(exchange);
    at.connect(Witness.NONE, level)
        .send(
            List.of(line.split(Model.THEN)),
            answer -> {
              exchange.end(answer, simulation.nowNanos());
              simulation.trace(exchange.toString(), 0);
              next.run();
            });
    return exchange;
  }

  /** Sends one of some commands to any node, without waiting for the answer. */
  void sendAny(List<String> patterns) {
    sendAny(patterns, () -> {});
  }

  /** The same, and runs {@code next} after the answer, or at once if the node takes no clients. */
  void sendAny(List<String> patterns, Runnable next) {
    send("a visitor", patterns.get(random.nextInt(patterns.size())), next);
  }

  /** Something has changed these keys without being one of this traffic's commands, or may have. */
  void add(Call call) {
    unseen.add(call);
  }

  /** The commands that were sent. */
  List<Exchange> exchanges() {
    return exchanges;
  }

  /** Sends one command to a node that runs. */
  Exchange begin(SimMember at, String line) {
    return send("a client", at, line, () -> {});
  }

  /** Sends one command to any node, and returns its reply. */
  String ask(String line) {
    send("the last client", line, () -> {});
    Exchange last = exchanges.get(exchanges.size() - 1);
    simulation.runUntil("the answer to " + line, Duration.ofSeconds(5), last::hasEnded);
    assertThat(last.answer().isDone()).as("%s", last).isTrue();
    return last.answer().text();
  }

  boolean hasEnded() {
    return exchanges.stream().allMatch(Exchange::hasEnded);
  }

  void checkNoneFailed() {
    assertThat(exchanges.stream().filter(exchange -> !exchange.answer().isDone())).isEmpty();
  }

  /** No command failed, and all had the effect of one order, as on a single Redis server. */
  void checkIsAsOnOneServer() {
    checkNoneFailed();
    checkOrder(false);
  }

  /** The same, but commands may fail. Each of those ran whole and once, or not at all. */
  void checkIsAsOnOneServerThatFails() {
    assertThat(exchanges.stream().filter(exchange -> !exchange.hasEnded())).isEmpty();
    checkOrder(true);
  }

  private void checkOrder(boolean hadFaults) {
    List<Call> calls =
        Stream.concat(
                exchanges.stream()
                    .filter(exchange -> exchange.answer().outcome() != Answer.Outcome.REFUSED)
                    .map(exchange -> exchange.asCall(hadFaults)),
                unseen.stream())
            .toList();
    assertThat(check.contradiction(calls)).isNull();
  }
}
