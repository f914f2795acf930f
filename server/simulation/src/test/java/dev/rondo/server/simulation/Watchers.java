package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.linearizability.Model;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Clients that watch an absent key, which another client then creates and removes again. EXEC must
 * not run, however long it comes later: also after a failover, a purge or a flush.
 */
final class Watchers {
  /**
   * {@code @} is the watched key, and {@code &} a key of another slot. The first changes nothing.
   */
  private static final List<List<String>> CHANGES =
      List.of(
          List.of("DEL @", "GET @"),
          List.of("SET @ v", "DEL @"),
          List.of("SET @ v PX 1", "GET @"),
          List.of("SADD @ m", "SREM @ m"),
          List.of("MSET @ v & v", "DEL & @"),
          List.of("SET @ v", "RENAME @ &"));

  private static final List<Integer> PAUSE_MILLIS = List.of(0, 5, 5, 500, 5000, 20_000);

  private final SimCluster cluster;
  private final SimClient client;
  private final List<String> violations = new ArrayList<>();
  private int watches;
  private int executed;
  private int aborted;
  private boolean isStopped;

  Watchers(SimCluster cluster) {
    this.cluster = cluster;
    this.client = new SimClient(cluster, cluster.simulation.randomFor("watchers"), cluster::isHome);
    watchNext();
  }

  private void watchNext() {
    SimMember at = client.anyNode();
    if (at.takesClients()) {
      new Watch(at).start();
    }
    if (!isStopped) {
      client.after(Duration.ofMillis(client.random().nextInt(200)), this::watchNext);
    }
  }

  private final class Watch {
    private final SimMember at;
    private final SimFrontEnd frontEnd;
    private final SimConnection connection;
    private final String key = "watched:" + watches++;
    private final List<String> change = client.any(CHANGES);
    private final List<Exchange> steps = new ArrayList<>();

    Watch(SimMember at) {
      this.at = at;
      this.frontEnd = at.frontEnd();
      this.connection = at.connect(Witness.NONE, cluster.level);
    }

    /** Half of the keys have a tombstone already. */
    void start() {
      Runnable watch = () -> onConnection("WATCH @", _ -> elsewhere(change, this::execLater));
      elsewhere(client.random().nextBoolean() ? List.of() : CHANGES.get(1), watch);
    }

    private void execLater() {
      String write = client.any(List.of("SET @ w", "SET & w"));
      client.after(
          Duration.ofMillis(client.any(PAUSE_MILLIS)),
          () -> onConnection(String.join(Model.THEN, "MULTI", write, "EXEC"), this::judge));
    }

    private void judge(Exchange exec) {
      if (exec.reply().equals(Answer.NIL)) {
        aborted++;
      } else if (change.equals(CHANGES.getFirst())) {
        executed++;
      } else {
        violations.add("%nEXEC ran after %s".formatted(steps));
      }
    }

    private void onConnection(String line, Consumer<Exchange> next) {
      if (at.runs(frontEnd)) {
        Exchange exchange =
            new Exchange(at.toString(), cluster.level, of(line), cluster.simulation.nowNanos());
        steps.add(
            SimClient.send(
                cluster, connection, exchange, done -> ifDone(done, () -> next.accept(done))));
      }
    }

    private void elsewhere(List<String> lines, Runnable next) {
      SimMember other = client.anyNode();
      if (lines.isEmpty()) {
        next.run();
      } else if (other.takesClients()) {
        Runnable rest = () -> elsewhere(lines.subList(1, lines.size()), next);
        steps.add(
            SimClient.send(
                cluster, other, cluster.level, of(lines.getFirst()), done -> ifDone(done, rest)));
      }
    }

    private static void ifDone(Exchange exchange, Runnable next) {
      if (exchange.isDone()) {
        next.run();
      }
    }

    private String of(String template) {
      return template.replace("@", key).replace("&", "beside:" + key);
    }
  }

  void check() {
    isStopped = true;
    assertThat(violations).isEmpty();
    assertThat(aborted).as("aborted transactions").isPositive();
    assertThat(executed).as("executed transactions whose key was not touched").isPositive();
  }
}
