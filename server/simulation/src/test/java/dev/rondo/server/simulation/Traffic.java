package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Linearizability;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Commands on a few keys, whose answers are checked against the {@link Model} of one server. */
final class Traffic {
  private static final int MEMBERS = 6;

  private final SimCluster cluster;
  private final Simulation simulation;
  private final SimClient client;
  private final List<Exchange> exchanges = new ArrayList<>();
  private final List<Call> unseen = new ArrayList<>();
  private final Linearizability check = new Linearizability(Duration.ZERO);

  private final Level level;

  Traffic(SimCluster cluster) {
    this(cluster, cluster.level, cluster::isHome);
  }

  /**
   * @param isUsed the nodes to which the clients connect
   */
  Traffic(SimCluster cluster, Level level, Predicate<SimMember> isUsed) {
    this.level = level;

    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.client = new SimClient(cluster, isUsed);
  }

  /**
   * Starts clients that send one command at a time.
   *
   * @param patterns each as likely as any other; {@code $} becomes a new number, and {@code %} one
   *     of a few members
   * @param thinking the longest pause between an answer and the next command
   */
  Traffic start(int clients, List<String> patterns, Duration thinking, Duration duration) {

    for (int i = 0; i < clients; i++) {
      client.repeat(thinking, duration, next -> sendAny(patterns, next));
    }
    return this;
  }

  private Exchange send(SimMember at, String line, Runnable next) {
    Exchange exchange = SimClient.send(cluster, at, level, line, _ -> next.run());
    exchanges.add(exchange);
    return exchange;
  }

  /** Sends one of some commands to any node, without waiting for the answer. */
  void sendAny(List<String> patterns) {
    sendAny(patterns, () -> {});
  }

  /** The same, and runs {@code next} after the answer, or at once if the node takes no clients. */
  void sendAny(List<String> patterns, Runnable next) {
    String pattern = client.any(patterns);
    SimMember at = client.anyNode();
    if (at.takesClients()) {
      String number = "" + (exchanges.size() + 1) * SimClient.INCREMENTS;
      send(
          at,
          pattern.replace("$", number).replace("%", "m" + client.random().nextInt(MEMBERS)),
          next);
    } else {
      next.run();
    }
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
    return send(at, line, () -> {});
  }

  /** Sends one command to any node, and returns its reply. */
  String ask(String line) {
    Exchange last = begin(client.anyNode(), line);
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
    checkOrder();
  }

  /** The same, but commands may fail. Each of those ran whole and once, or not at all. */
  void checkIsAsOnOneServerThatFails() {
    assertThat(exchanges.stream().filter(exchange -> !exchange.hasEnded())).isEmpty();
    checkOrder();
  }

  private void checkOrder() {
    List<Call> calls =
        Stream.concat(
                exchanges.stream()
                    .filter(exchange -> !exchange.isRefused())
                    .map(exchange -> exchange.asCall(exchange.node)),
                unseen.stream())
            .toList();
    assertThat(check.contradiction(calls)).isNull();
  }
}
