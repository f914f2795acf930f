package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Linearizability;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Clients that send commands on a few keys to varying nodes, and the checks of their answers. */
final class Traffic {
  private static final int MEMBERS = 6;

  private final SimCluster cluster;
  private final Simulation simulation;
  private final RandomGenerator random;
  private final List<Exchange> exchanges = new ArrayList<>();
  private final Linearizability check = new Linearizability(Duration.ZERO);

  Traffic(SimCluster cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.random = simulation.newRandom();
  }

  /**
   * Starts clients that send one command at a time.
   *
   * @param patterns each as likely as any other; {@code $} becomes a new value, and {@code %} one
   *     of a few members
   * @param thinking the longest pause between an answer and the next command
   */
  Traffic start(int clients, List<String> patterns, Duration thinking, Duration duration) {
    long endNanos = simulation.nowNanos() + duration.toNanos();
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
    List<SimMember> present = cluster.present();
    SimMember at = present.get(random.nextInt(present.size()));
    if (!at.isServing()) {
      next.run();
      return;
    }
    String line =
        pattern.replace("$", "v" + exchanges.size()).replace("%", "m" + random.nextInt(MEMBERS));
    Exchange exchange = new Exchange(client + " at " + at, line, simulation.nowNanos());
    exchanges.add(exchange);
    at.connect(exchange, Level.Named.QUORUM)
        .send(
            List.of(line),
            answer -> {
              exchange.end(answer, simulation.nowNanos());
              simulation.trace(exchange + ": " + answer, 0);
              next.run();
            });
  }

  /** Sends one command, and returns its reply. */
  String ask(String line) {
    AtomicBoolean isAnswered = new AtomicBoolean();
    send("the last client", line, () -> isAnswered.set(true));
    simulation.runUntil("the answer to " + line, Duration.ofSeconds(5), isAnswered::get);
    Answer answer = exchanges.get(exchanges.size() - 1).answer();
    assertThat(answer.isDone()).as("%s: %s", line, answer).isTrue();
    return answer.text();
  }

  /** No command failed, and all had the effect of one order, as on a single Redis server. */
  void checkIsAsOnOneServer() {
    for (Exchange exchange : exchanges) {
      assertThat(exchange.answer().isDone()).as("%s: %s", exchange, exchange.answer()).isTrue();
    }
    assertThat(check.contradiction(exchanges.stream().map(Exchange::asCall).toList())).isNull();
  }

  /** All commands have ended, and what they did to each key had the effect of one order. */
  void checkEachKeyIsLinearizable() {
    Map<String, List<List<Call>>> byKey = new TreeMap<>();
    for (Exchange exchange : exchanges) {
      assertThat(exchange.answer().outcome())
          .as("%s", exchange)
          .isNotEqualTo(Answer.Outcome.UNDER_WAY);
      exchange.forEachKey(
          (key, alternatives) ->
              byKey.computeIfAbsent(key, first -> new ArrayList<>()).add(alternatives));
    }
    byKey.forEach((key, calls) -> assertThat(contradiction(calls)).as(key).isNull());
  }

  /** Null if one call can be chosen from each list so that the history is linearizable. */
  private @Nullable String contradiction(List<List<Call>> alternatives) {
    for (int i = 0; i < alternatives.size(); i++) {
      List<Call> calls = alternatives.get(i);
      if (calls.size() > 1) {
        List<List<Call>> fewer = new ArrayList<>(alternatives);
        fewer.set(i, calls.subList(0, 1));
        if (contradiction(fewer) == null) {
          return null;
        }
        fewer.set(i, calls.subList(1, calls.size()));
        return contradiction(fewer);
      }
    }
    return check.contradiction(alternatives.stream().map(only -> only.get(0)).toList());
  }

  /**
   * Each item that was pushed is in one of the lists, or a pop has taken it. Only a command without
   * a reply may have doubled an item.
   */
  void checkNoItemIsLost(List<String> lists) {
    List<String> found = new ArrayList<>();
    lists.forEach(list -> found.addAll(List.of(ask("LRANGE " + list + " 0 -1").split(", "))));
    List<String> pushed = new ArrayList<>();
    Set<String> doubtful = new HashSet<>();
    for (Exchange exchange : exchanges) {
      List<String> items =
          lists.stream().flatMap(list -> exchange.lastSeen(list).stream()).toList();
      boolean isPop = exchange.word(0).matches("RPOP|LMPOP");
      if (exchange.answer().outcome() == Answer.Outcome.UNKNOWN) {
        doubtful.addAll(items);
        found.addAll(isPop ? items : List.of());
      } else if (exchange.answer().isDone() && isPop) {
        found.add(exchange.answer().text().replaceFirst(".*, ", ""));
      } else if (exchange.answer().isDone() && exchange.word(0).equals("LPUSH")) {
        pushed.add(exchange.word(2));
      }
    }
    assertThat(pushed.stream().filter(item -> !found.contains(item))).as("lost").isEmpty();
    assertThat(
            pushed.stream()
                .filter(item -> !doubtful.contains(item) && Collections.frequency(found, item) > 1))
        .as("doubled")
        .isEmpty();
  }
}
