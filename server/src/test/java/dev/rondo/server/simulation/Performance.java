package dev.rondo.server.simulation;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.server.simulation.Transcript.Request;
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
 * Plays many stories at once in one cluster, and judges each by what its clients saw. In the end
 * the keys are read, anti-entropy runs, the keys are read again, and the replicas must be equal.
 */
final class Performance {
  /** The system property with the number of the only story to play. */
  static final String STORY = "rondo.simulation.story";

  /** The system property with the number of a story whose commands and rows are printed. */
  static final String TRACE = "rondo.simulation.trace";

  /** What {@code ~} stands for. */
  private static final String FILLING = ".".repeat(17_000);

  private static final Duration PROLOGUE = Duration.ofMillis(1200);
  private static final int READ_TRIES = 20;
  private static final int FLUSH_TRIES = 30;
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final Stage stage;
  private final SimCluster cluster;
  private final Simulation simulation;
  private final Plot plot;
  private final List<Transcript> transcripts = new ArrayList<>();
  private final Map<Integer, String> failures = new TreeMap<>();

  /** When the first step begins. */
  private long zeroNanos;

  /** The last repair sends thousands of messages, which no trace shows. */
  private boolean isRepairing;

  private int unanswered;
  private @Nullable Transcript traced;

  Performance(Stage stage, Plot plot, List<Story> stories) {
    this.stage = stage;
    this.cluster = stage.cluster;
    this.simulation = cluster.simulation;
    this.plot = plot;
    List<String> tags = stage.tags(stories.size());
    for (Story story : stories) {
      Transcript transcript = new Transcript(story, plot, tags.get(story.number()));
      if (Integer.getInteger(STORY, story.number()) == story.number()) {
        transcripts.add(transcript);
      }
      if (Integer.getInteger(TRACE, -1) == story.number()) {
        trace(transcript);
      }
    }
  }

  /**
   * Returns the failed stories as texts, the shortest first.
   *
   * @param judge says what is wrong with a story so far; null for nothing
   */
  List<String> play(Function<Transcript, @Nullable String> judge) {
    cluster.awaitTime();
    zeroNanos = simulation.nowNanos() + PROLOGUE.toNanos();
    transcripts.forEach(this::schedule);
    at(-PAUSE.toNanos(), () -> stage.takeSnapshots(plot));
    for (int i = 0; i < plot.steps().size(); i++) {
      Step step = plot.steps().get(i);
      at(plot.beginNanos(i), () -> begin(step));
    }
    simulation.runFor(PROLOGUE.plusNanos(plot.beginNanos(plot.steps().size())));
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
    var unused = simulation.after(zeroNanos + nanos - simulation.nowNanos(), "story", action);
  }

  private long nowNanos() {
    return simulation.nowNanos() - zeroNanos;
  }

  private void schedule(Transcript transcript) {
    String beginning = transcript.story.beginning();
    if (!beginning.isEmpty()) {
      send(List.of(transcript), 'A', Level.Named.ALL, beginning, answer -> false, 1);
    }
    for (Story.Line line : transcript.story.lines()) {
      Level level = line.isWeak() ? stage.shape.weak() : stage.shape.level();
      at(
          line.atNanos(),
          () -> send(List.of(transcript), line.node(), level, line.command(), answer -> false, 1));
    }
  }

  private void begin(Step step) {
    if (traced != null) {
      print("-- " + step);
    }
    stage.begin(step);
    if (step.kind() == Fault.FLUSH) {
      char node = step.nodes().charAt(0);
      send(transcripts, node, Level.Named.QUORUM, "FLUSHDB", Performance::isRefused, FLUSH_TRIES);
    }
  }

  private static boolean isRefused(Answer answer) {
    return answer.outcome() == Answer.Outcome.REFUSED;
  }

  /** Sends a command that concerns some stories, with the keys of the first. */
  private void send(
      List<Transcript> concerned,
      char node,
      Level level,
      String line,
      Predicate<Answer> isRepeated,
      int tries) {
    if (!stage.node(node).machine.isRunning()) {
      return;
    }
    Request request = new Request(node, level, line, nowNanos());
    boolean isTraced = traced != null && concerned.contains(traced);
    if (isTraced) {
      print(node + " receives " + line.replace('@', 'k'));
    }
    unanswered++;
    String sent = concerned.get(0).named(line).replace("~", FILLING);
    stage
        .node(node)
        .connect(Witness.NONE, level)
        .send(
            List.of(sent.split(Model.THEN)),
            answer -> {
              String text = answer.text().replace(FILLING, "~");
              request.answer = new Answer(answer.outcome(), Model.sorted(line, text));
              request.endedNanos = nowNanos();
              if (isTraced) {
                print(request.toString());
              }
              if (tries > 1 && isRepeated.test(answer)) {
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
    String nodes = stage.letters();
    for (Transcript transcript : transcripts) {
      char node = nodes.charAt((transcript.story.number() + round) % nodes.length());
      for (String read : transcript.story.subject().reads()) {
        send(List.of(transcript), node, Level.Named.QUORUM, read, any -> !any.isDone(), READ_TRIES);
      }
    }
    awaitAnswers();
  }

  private void judge(Transcript transcript, Function<Transcript, @Nullable String> judge) {
    List<Request> requests = transcript.requests;
    int lastReads = 2 * transcript.story.subject().reads().size();
    boolean isReadable =
        requests.subList(requests.size() - lastReads, requests.size()).stream()
            .allMatch(read -> read.answer.isDone());
    String mistake = isReadable ? judge.apply(transcript) : "the healed cluster fails a read";
    for (String name : transcript.story.subject().keys()) {
      Key key = new Key(0, SimCommand.bytes(transcript.named(name)));
      if (mistake == null && !cluster.hasEqualCopies(key)) {
        mistake = "the replicas differ after a repair: " + cluster.copies(key);
      }
    }
    if (mistake != null) {
      int number = transcript.story.number();
      failures.put(
          number,
          "story %d (k is %s): %s%n%s".formatted(number, transcript.tag, mistake, transcript));
    }
  }

  /** Printing changes nothing in the run. Messages are shown only for a story that plays alone. */
  private void trace(Transcript transcript) {
    traced = transcript;
    cluster.history.observe(
        (node, key, row) -> {
          if (transcript.hasKey(SimCommand.text(key.bytes()))) {
            print("    %c stores %s: %s".formatted(stage.letterOf(node), key, row));
          }
        });
    if (Integer.getInteger(STORY) != null) {
      cluster.network.addTap(
          (from, address, connectionClass, message) -> {
            if (connectionClass != ConnectionClass.GOSSIP && !isRepairing) {
              print(
                  "        %c sends to %c: %.200s"
                      .formatted(stage.letterOf(from.id()), stage.letterOf(address), message));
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
