package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients of all regions increment the same keys, of which some have the rule {@code counter=sum}.
 * One region also takes some of the totals away. Each increment has a digit of its own, so the
 * totals show how often it counts.
 */
final class SharedCounters {
  private static final Level LOCAL = Level.Named.LOCAL_QUORUM;
  private static final List<Level> LEVELS =
      List.of(LOCAL, LOCAL, LOCAL, LOCAL, LOCAL, Level.Named.QUORUM, Level.Named.EACH_QUORUM);

  /** A digit has two bits, so that a second count does not look like the next increment. */
  private static final int DIGIT_BITS = 2;

  private static final int INCREMENTS = (Long.SIZE - 2) / DIGIT_BITS;

  /**
   * The commands of a counter. {@code @} is its key, and {@code &} a key in another slot.
   *
   * @param takes each replies with the total first, and resets it
   */
  private record Type(String read, List<String> increments, List<String> takes) {}

  private static final List<Type> TYPES =
      List.of(
          new Type(
              "GET @",
              List.of(
                  "INCRBY @ #",
                  "DECRBY @ -#",
                  "MULTI; INCRBY @ #; EXPIRE @ 9000; EXEC",
                  "MULTI; SET @ 0 NX; INCRBY @ #; EXEC",
                  "MULTI; INCRBY @ #; SET & 1; EXEC"),
              List.of("GETDEL @", "GETSET @ 0", "MULTI; GET @; DEL @; SET & 1; EXEC")),
          new Type(
              "HGET @ a",
              List.of(
                  "HINCRBY @ a #",
                  "HINCRBY @ a #",
                  "MULTI; HINCRBY @ a #; HSET @ b 1; SET & 1; EXEC"),
              List.of(
                  "MULTI; HGET @ a; HDEL @ a; EXEC",
                  "MULTI; HGET @ a; HSET @ a 0; SET & 1; EXEC")));

  private record Counter(String key, Type type, List<Exchange> increments, List<Exchange> takes) {
    String line(String template) {
      return template.replace("@", key).replace("&", "beside:" + key);
    }
  }

  private final SimCluster cluster;
  private final SimClient client;
  private final List<Counter> counters = new ArrayList<>();
  private final boolean isSloppy;
  private boolean isStopped;

  /**
   * Begins to count, if the cluster has several regions.
   *
   * @param isSloppy whether fallback nodes may take increments, which makes them weak
   */
  SharedCounters(SimCluster cluster, boolean isSloppy) {
    this.isSloppy = isSloppy;
    this.cluster = cluster;
    this.client = new SimClient(cluster, cluster.simulation.randomFor("counters"), _ -> true);
    if (cluster.centres().size() > 1) {
      beginNextCounter();
    }
  }

  private void beginNextCounter() {
    String key = (counters.size() % 3 == 2 ? SimMember.COUNTER : "count") + counters.size();
    Counter counter = new Counter(key, client.any(TYPES), new ArrayList<>(), new ArrayList<>());
    counters.add(counter);
    int millis = client.any(List.of(300, 3000, 10_000));
    // only the reads and writes of one scope are ordered, so no two takes get the same increment
    boolean isTaken = client.random().nextBoolean() && !isSloppy;
    for (int i = 0; i < INCREMENTS; i++) {
      Level level = isTaken ? LOCAL : client.any(LEVELS);
      later(client.random().nextInt(millis), () -> increment(counter, level));
    }
    String taker = client.any(cluster.centres());
    for (int i = 0; isTaken && i < 3; i++) {
      later(client.random().nextInt(millis), () -> take(counter, taker));
    }
    later(1500, this::beginNextCounter);
  }

  private void later(int millis, Runnable step) {
    client.after(
        Duration.ofMillis(millis),
        () -> {
          if (!isStopped) {
            step.run();
          }
        });
  }

  private void increment(Counter counter, Level level) {
    long amount = 1L << (DIGIT_BITS * counter.increments.size());
    String line = client.any(counter.type.increments).replace("#", Long.toString(amount));
    send(client.anyNode(), level, counter.line(line), counter.increments);
  }

  private void take(Counter counter, String region) {
    String line = counter.line(client.any(counter.type.takes));
    send(client.any(cluster.presentIn(region)), LOCAL, line, counter.takes);
  }

  private void send(SimMember at, Level level, String line, List<Exchange> sent) {
    if (at.takesClients()) {
      sent.add(SimClient.send(cluster, at, level, line, _ -> {}));
    }
  }

  void stop() {
    isStopped = true;
  }

  /**
   * Checks the totals in each region. The regions must have caught up since {@link #stop}.
   *
   * @param mayLose whether a flush or an eviction may have cost acknowledged increments
   */
  void check(boolean mayLose) {
    for (Counter counter : counters) {
      for (String region : cluster.centres()) {
        SimMember at = client.any(cluster.presentIn(region));
        String total = cluster.ask(at, LOCAL, List.of(counter.line(counter.type.read))).text();
        check(counter, region, total, mayLose || isSloppy);
      }
    }
  }

  private static void check(Counter counter, String region, String total, boolean mayLose) {
    List<String> totals = new ArrayList<>(List.of(total));
    counter.takes.stream().filter(Exchange::isDone).forEach(take -> totals.add(take.reply()));
    boolean areAllKnown =
        !mayLose && counter.takes.stream().allMatch(take -> take.isDone() || take.isRefused());
    for (int i = 0; i < counter.increments.size(); i++) {
      Exchange increment = counter.increments.get(i);
      int shift = DIGIT_BITS * i;
      long counts =
          totals.stream()
              .map(reply -> reply.split(",", -1)[0])
              .mapToLong(number -> number.equals(Answer.NIL) ? 0 : Long.parseLong(number))
              .map(number -> (number >> shift) & ((1 << DIGIT_BITS) - 1))
              .sum();
      assertThat(counts)
          .as(() ->
              "the counts of %s%nin the total %s of %s, after %s%nand %s"
                  .formatted(increment, total, region, counter.takes, counter.increments))
          .isBetween(increment.isDone() && areAllKnown ? 1L : 0L, increment.isRefused() ? 0L : 1L);
    }
  }
}
