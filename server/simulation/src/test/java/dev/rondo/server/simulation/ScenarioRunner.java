package dev.rondo.server.simulation;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Plays many scripts at once in one cluster, and judges each by what its clients saw. In the end
 * the keys are read, anti-entropy runs, the keys are read again, and the replicas must be equal.
 */
final class ScenarioRunner {
  /** The system property with the number of the only script to play. */
  static final String SCRIPT = "rondo.simulation.script";

  /** The system property with the number of a script whose commands and rows are printed. */
  static final String TRACE = "rondo.simulation.trace";

  /** What {@code ~} stands for. */
  private static final String FILLING = ".".repeat(17_000);

  private static final Duration PROLOGUE = Duration.ofMillis(1200);
  private static final int READ_TRIES = 20;
  private static final int FLUSH_TRIES = 30;
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final FaultInjector injector;
  private final SimCluster cluster;
  private final Simulation simulation;
  private final FaultSchedule schedule;
  private final List<Transcript> transcripts = new ArrayList<>();
  private final Map<Integer, String> failures = new TreeMap<>();

  /** When the first step begins. */
  private long zeroNanos;

  /** The last repair sends thousands of messages, which no trace shows. */
  private boolean isRepairing;

  private int unanswered;
  private @Nullable Transcript traced;

  ScenarioRunner(FaultInjector injector, FaultSchedule schedule, List<ClientScript> scripts) {
    this.injector = injector;
    this.cluster = injector.cluster;
    this.simulation = cluster.simulation;
    this.schedule = schedule;
    List<String> tags = injector.tags(scripts.size());
    for (ClientScript script : scripts) {
      Transcript transcript = new Transcript(script, schedule, tags.get(script.number()));
      if (Integer.getInteger(SCRIPT, script.number()) == script.number()) {
        transcripts.add(transcript);
      }
      if (Integer.getInteger(TRACE, -1) == script.number()) {
        trace(transcript);
      }
    }
  }

  /**
   * Returns the failed scripts as texts, the shortest first.
   *
   * @param judge says what is wrong with a script so far; null for nothing
   */
  List<String> play(Function<Transcript, @Nullable String> judge) {
    cluster.awaitTime();
    zeroNanos = simulation.nowNanos() + PROLOGUE.toNanos();
    transcripts.forEach(this::schedule);
    at(-PAUSE.toNanos(), () -> injector.takeSnapshots(schedule));
    for (int i = 0; i < schedule.steps().size(); i++) {
      Step step = schedule.steps().get(i);
      at(schedule.beginNanos(i), () -> begin(step));
    }
    simulation.runFor(PROLOGUE.plusNanos(schedule.beginNanos(schedule.steps().size())));
    awaitAnswers();
    cluster.awaitService(Duration.ofMinutes(2));
    cluster.awaitHintsDelivered(Duration.ofMinutes(2));
    readAll(0);
    isRepairing = true;
    cluster.repair();
    isRepairing = false;
    readAll(1);
    simulation.runFor(Duration.ofMillis(500)); // these reads may have written
    transcripts.forEach(transcript -> judge(transcript, judge));
    return failures.values().stream()
        .sorted((one, other) -> Long.compare(one.lines().count(), other.lines().count()))
        .toList();
  }

  private void at(long nanos, Runnable action) {
    var _ = simulation.after(zeroNanos + nanos - simulation.nowNanos(), "script", action);
  }

  private long nowNanos() {
    return simulation.nowNanos() - zeroNanos;
  }

  private void schedule(Transcript transcript) {
    String beginning = transcript.script.beginning();
    if (!beginning.isEmpty()) {
      send(List.of(transcript), 'A', Level.Named.ALL, beginning, _ -> false, 1);
    }
    for (ClientScript.Line line : transcript.script.lines()) {
      Level level = line.isWeak() ? injector.shape.weak() : injector.shape.level();
      at(
          line.atNanos(),
          () -> send(List.of(transcript), line.node(), level, line.command(), _ -> false, 1));
    }
  }

  private void begin(Step step) {
    if (traced != null) {
      print("-- " + step);
    }
    injector.begin(step);
    if (step.kind() == Fault.FLUSH) {
      char node = step.nodes().charAt(0);
      send(transcripts, node, Level.Named.QUORUM, "FLUSHDB", Exchange::isRefused, FLUSH_TRIES);
    }
  }

  /** Sends a command that concerns some scripts, with the keys of the first. */
  private void send(
      List<Transcript> concerned,
      char node,
      Level level,
      String line,
      Predicate<Exchange> isRepeated,
      int tries) {
    if (!injector.node(node).machine.isRunning()) {
      return;
    }
    Exchange request = new Exchange("" + node, level, line, nowNanos());
    boolean isTraced = traced != null && concerned.contains(traced);
    if (isTraced) {
      print(node + " receives " + line);
    }
    unanswered++;
    String sent = concerned.getFirst().named(line).replace("~", FILLING);
    SimClient.send(
        cluster,
        injector.node(node),
        level,
        sent,
        ended -> {
          request.end(new Answer(ended.outcome(), ended.reply().replace(FILLING, "~")), nowNanos());
          if (isTraced) {
            print(request.toString());
          }
          if (tries > 1 && isRepeated.test(request)) {
            at(
                nowNanos() + PAUSE.toNanos(),
                () -> {
                  unanswered--;
                  send(concerned, node, level, line, isRepeated, tries - 1);
                });
          } else {
            unanswered--;
            concerned.forEach(transcript -> transcript.requests.add(request));
          }
        });
  }

  private void awaitAnswers() {
    simulation.runUntil("all requests are answered", Duration.ofMinutes(1), () -> unanswered == 0);
  }

  /** Each round asks another node. */
  private void readAll(int round) {
    String nodes = injector.letters();
    for (Transcript transcript : transcripts) {
      char node = nodes.charAt((transcript.script.number() + round) % nodes.length());
      for (String read : transcript.script.subject().reads()) {
        send(List.of(transcript), node, Level.Named.QUORUM, read, any -> !any.isDone(), READ_TRIES);
      }
    }
    awaitAnswers();
  }

  private void judge(Transcript transcript, Function<Transcript, @Nullable String> judge) {
    List<Exchange> requests = transcript.requests;
    int lastReads = 2 * transcript.script.subject().reads().size();
    boolean isReadable =
        requests.subList(requests.size() - lastReads, requests.size()).stream()
            .allMatch(read -> read.isDone());
    String mistake = isReadable ? judge.apply(transcript) : "the healed cluster fails a read";
    for (String name : transcript.script.subject().keys()) {
      Key key = new Key(0, SimCommand.bytes(transcript.named(name)));
      if (mistake == null && !cluster.hasEqualCopies(key)) {
        mistake = "the replicas differ after a repair: " + cluster.copies(key);
      }
    }
    if (mistake != null) {
      int number = transcript.script.number();
      failures.put(
          number,
          "script %d (@ is %s): %s%n%s".formatted(number, transcript.tag, mistake, transcript));
    }
  }

  /** Printing changes nothing in the run. Messages are shown only for a script that plays alone. */
  private void trace(Transcript transcript) {
    traced = transcript;
    cluster.history.observe((node, key, row) -> {
      if (transcript.hasKey(SimCommand.text(key.bytes()))) {
        print("    %c stores %s: %s".formatted(injector.letterOf(node), key, row));
      }
    });
    if (Integer.getInteger(SCRIPT) != null) {
      cluster.network.addTap((from, address, connectionClass, message) -> {
        if (connectionClass != ConnectionClass.GOSSIP && !isRepairing) {
          print(
              "        %c sends to %c: %.200s"
                  .formatted(injector.letterOf(from.id()), injector.letterOf(address), message));
        }
      });
    }
  }

  private void print(String line) {
    if (zeroNanos > 0) {
      System.out.printf("%12.1f ms  %s%n", nowNanos() / 1e6, line);
    }
  }
}
