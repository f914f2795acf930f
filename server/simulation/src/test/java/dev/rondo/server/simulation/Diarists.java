package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Model;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Checks the guarantee of the lag. In each region, clients number the versions of their own keys,
 * at LOCAL_QUORUM and above, and delete them at last. Every read in another region must show what
 * was acknowledged before the time that the {@link ReportedLags} promise.
 */
final class Diarists {
  private static final List<Level> LEVELS =
      List.of(
          Level.Named.LOCAL_QUORUM,
          Level.Named.LOCAL_QUORUM,
          Level.Named.QUORUM,
          Level.Named.EACH_QUORUM);

  private static final int DELETED = Integer.MAX_VALUE;
  private static final int MAX_PAUSE_MILLIS = 500;

  private record Acknowledged(int version, long nanos) {}

  private final class Diary {
    final String key = "diary" + diaries.size();
    final boolean isHash = client.random().nextBoolean();
    final List<Acknowledged> acknowledged = new ArrayList<>();
    final String region;
    final Level level;
    int version;

    Diary(String region, Level level) {
      this.region = region;
      this.level = level;
    }

    String nextWrite() {
      version = version > 0 && client.random().nextInt(4) == 0 ? DELETED : version + 1;
      String set = isHash ? "HSET %s page %d" : "SET %s %d";
      String line = version == DELETED ? "DEL " + key : set.formatted(key, version);
      return client.random().nextInt(4) > 0
          ? line
          : String.join(Model.THEN, "MULTI", line, "SET cover" + key + " 1", "EXEC");
    }

    /** The last version that a region must have; 0 for none. */
    int promisedTo(String reader) {
      long upToNanos = lags.upToNanos(reader, region);
      return acknowledged.stream()
          .filter(each -> each.nanos() < upToNanos)
          .mapToInt(Acknowledged::version)
          .max()
          .orElse(0);
    }
  }

  private final SimCluster cluster;
  private final SimClient client;
  private final ReportedLags lags;
  private final BooleanSupplier mayHaveLostKeys;
  private final List<Diary> diaries = new ArrayList<>();

  /** For each region, the last version of each diary that it has shown. */
  private final Map<String, Map<Diary, Integer>> shown = new TreeMap<>();

  private int promisedReads;
  private boolean isStopped;

  /** Begins to write and to read. */
  Diarists(SimCluster cluster, ReportedLags lags, BooleanSupplier mayHaveLostKeys) {
    this.cluster = cluster;
    this.client = new SimClient(cluster, cluster.simulation.randomFor("diarists"), _ -> true);
    this.lags = lags;
    this.mayHaveLostKeys = mayHaveLostKeys;
    for (String region : cluster.centres()) {
      shown.put(region, new HashMap<>());
      LEVELS.forEach(level -> begin(region, level));
      readAgainAndAgain(region);
    }
  }

  private void begin(String region, Level level) {
    Diary diary = new Diary(region, level);
    diaries.add(diary);
    later(MAX_PAUSE_MILLIS, () -> write(diary));
  }

  private void write(Diary diary) {
    send(
        diary.region,
        diary.level,
        diary.nextWrite(),
        answer -> {
          if (answer.isDone()) {
            diary.acknowledged.add(new Acknowledged(diary.version, cluster.simulation.nowNanos()));
          }
          // a write whose outcome is unknown could overtake the next one
          if (!answer.isDone() || diary.version == DELETED || client.random().nextInt(4) == 0) {
            begin(diary.region, diary.level);
          } else {
            later(MAX_PAUSE_MILLIS, () -> write(diary));
          }
        });
  }

  /** Prefers the promises that have not been tried. */
  private void readAgainAndAgain(String region) {
    List<Diary> promised = diaries.stream().filter(diary -> diary.promisedTo(region) > 0).toList();
    List<Diary> untried =
        promised.stream()
            .filter(diary -> diary.promisedTo(region) > shown.get(region).getOrDefault(diary, 0))
            .toList();
    for (int i = 0; i < Math.min(3, untried.size()); i++) {
      read(region, client.any(untried));
    }
    if (!promised.isEmpty()) {
      read(region, client.any(promised));
    }
    later(MAX_PAUSE_MILLIS, () -> readAgainAndAgain(region));
  }

  private void read(String region, Diary diary) {
    int promised = diary.promisedTo(region);
    send(
        region,
        Level.Named.LOCAL_QUORUM,
        diary.isHash ? "HGET " + diary.key + " page" : "GET " + diary.key,
        answer -> {
          if (answer.isDone() && !mayHaveLostKeys.getAsBoolean()) {
            int ofNil = diary.version == DELETED ? DELETED : 0;
            int version =
                answer.text().equals(Answer.NIL) ? ofNil : Integer.parseInt(answer.text());
            assertThat(version)
                .as(
                    "%s in %s, after %s at %s in %s",
                    diary.key, region, diary.acknowledged, diary.level, diary.region)
                .isGreaterThanOrEqualTo(promised);
            shown.get(region).put(diary, promised);
            promisedReads++;
          }
        });
  }

  private void send(String region, Level level, String line, Consumer<Answer> next) {
    List<SimMember> nodes =
        cluster.presentIn(region).stream().filter(SimMember::takesClients).toList();
    if (nodes.isEmpty()) {
      next.accept(Answer.BROKEN_OFF);
    } else {
      SimClient.send(cluster, client.any(nodes), level, line, ended -> next.accept(ended.answer()));
    }
  }

  private void later(int maxMillis, Runnable step) {
    client.after(
        Duration.ofMillis(1 + client.random().nextInt(maxMillis)),
        () -> {
          if (!isStopped) {
            step.run();
          }
        });
  }

  void stop() {
    isStopped = true;
    assertThat(promisedReads > 0 || mayHaveLostKeys.getAsBoolean())
        .as("any lag was tried")
        .isTrue();
  }
}
