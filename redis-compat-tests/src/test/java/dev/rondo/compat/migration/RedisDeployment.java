package dev.rondo.compat.migration;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisProcess;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.RondoCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Redis 8 in one of the ways in which it is run. */
final class RedisDeployment implements AutoCloseable {
  enum Kind {
    STANDALONE,
    REPLICA,
    SENTINEL,
    CLUSTER,
    /** As a managed service: without PSYNC and CONFIG. */
    MANAGED
  }

  private static final String MASTER_NAME = "shop";

  private final Kind kind;
  private final List<RedisProcess> processes = new ArrayList<>();
  private List<RedisProcess> masters = List.of();

  RedisDeployment(Kind kind, Random random) throws IOException {
    this.kind = kind;
    try {
      masters = kind == Kind.CLUSTER ? startCluster() : List.of(startMaster(random));
      if (kind == Kind.REPLICA || kind == Kind.SENTINEL) {
        RedisProcess replica = start("--replicaof", "127.0.0.1", "" + masters.getFirst().port());
        awaitReply(replica, "INFO replication", "master_link_status:up");
      }
      if (kind == Kind.SENTINEL) {
        processes.add(RedisProcess.startSentinel(MASTER_NAME, masters.getFirst()));
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private RedisProcess start(String... options) {
    RedisProcess redis =
        RedisProcess.startVersion8(
            Stream.concat(Stream.of("--repl-diskless-sync-delay", "0"), Stream.of(options))
                .toArray(String[]::new));
    processes.add(redis);
    return redis;
  }

  private RedisProcess startMaster(Random random) {
    return kind == Kind.MANAGED
        ? start(
            "--rename-command",
            "PSYNC",
            "",
            "--rename-command",
            "SYNC",
            "",
            "--rename-command",
            "CONFIG",
            "",
            "--notify-keyspace-events",
            random.nextBoolean() ? "KA" : "")
        : start("--repl-diskless-sync", random.nextBoolean() ? "yes" : "no");
  }

  private List<RedisProcess> startCluster() {
    List<Integer> busPorts = RondoCluster.freePorts(2);
    for (int i = 0; i < busPorts.size(); i++) {
      RedisProcess node = start("--cluster-enabled", "yes", "--cluster-port", "" + busPorts.get(i));
      awaitReply(node, "CLUSTER ADDSLOTSRANGE %d %d".formatted(i * 8192, i * 8192 + 8191), "+OK");
    }
    awaitReply(
        processes.get(0),
        "CLUSTER MEET 127.0.0.1 %d %d".formatted(processes.get(1).port(), busPorts.get(1)),
        "+OK");
    processes.forEach(node -> awaitReply(node, "CLUSTER INFO", "cluster_state:ok"));
    return List.copyOf(processes);
  }

  /** Repeats a command until its reply contains a text. */
  static void awaitReply(RedisUnderTest server, String command, String text) {
    Awaitility.await().atMost(RunningCopy.LIMIT).until(() -> replies(server, command, text));
  }

  private static boolean replies(RedisUnderTest server, String command, String text) {
    try (RawClient client = server.connect()) {
      return client.call(command.split(" ")).encode().contains(text);
    }
  }

  List<RedisProcess> masters() {
    return masters;
  }

  List<Integer> databases() {
    return kind == Kind.CLUSTER ? List.of(0) : List.of(0, 1, 5);
  }

  /** The server that an import names: the replica, the Sentinel or a master. */
  RedisProcess entry() {
    return processes.getLast();
  }

  static String url(RedisUnderTest server) {
    return "redis://127.0.0.1:" + server.port();
  }

  /** Lets the Sentinel promote the replica, while the old master gets writes that are then lost. */
  void failOver(RandomTraffic toOldMaster, boolean killsOldMaster) {
    RedisProcess replica = processes.get(1);
    toOldMaster.sendUntil(() -> replies(entry(), "SENTINEL FAILOVER " + MASTER_NAME, "+OK"));
    toOldMaster.sendUntil(() ->
        replies(
            entry(),
            "SENTINEL GET-MASTER-ADDR-BY-NAME " + MASTER_NAME,
            "\n" + replica.port() + "\r"));
    if (killsOldMaster) {
      masters.get(0).kill9();
    }
    masters = List.of(replica);
  }

  @Override
  public void close() {
    processes.forEach(RedisProcess::close);
  }
}
