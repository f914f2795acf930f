package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Clients rename sessions, transfer money, log in and log out during a flush, after it, and during
 * its undo. Afterwards their keys are exactly as the replies said.
 */
class UndoFlushUnderLoadTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int CLIENTS = Effort.of(4, 12);
  private static final int SESSIONS = Effort.of(400, 5000);
  private static final int ROUNDS = Effort.of(10, 200);
  private static final String EXPIRY_MILLIS = "4102444800123";

  /** It creates no account, because a write after the flush would win over the undo. */
  private static final String TRANSFER =
      "if redis.call('exists', KEYS[1], KEYS[2]) < 2 then return 0 end"
          + " redis.call('decr', KEYS[1]) redis.call('incr', KEYS[2]) return 1";

  @Test
  void nothingIsTornMissingOrResurrected() {
    try (RondoCluster cluster = RondoCluster.startPatient(3)) {
      List<Client> clients = IntStream.range(0, CLIENTS).mapToObj(Client::new).toList();
      clients.forEach(client -> client.prepare(cluster.node(0)));

      underLoad(clients, cluster.nodes(), () -> flush(cluster.node(1)));
      // the client's address reaches the other nodes later than the flush
      await()
          .atMost(LIMIT)
          .until(() -> flushes(cluster.node(0)).contains("FLUSHALL from 127.0.0.1:"));
      cluster.node(1).kill9();
      cluster.node(1).restart();
      cluster.awaitAllUp();
      cluster.node(2).kill9();
      await().atMost(LIMIT).until(() -> RondoCluster.upNodes(cluster.node(0)) == 2);
      await().atMost(LIMIT).until(() -> RondoCluster.upNodes(cluster.node(1)) == 2);
      underLoad(clients, cluster.nodes().subList(0, 2), () -> undo(cluster.node(0)));

      clients.forEach(client -> client.check(cluster.node(1)));
      cluster.node(2).restart();
      cluster.awaitAllUp();
      assertThat(undo(cluster.node(2))).contains(" 0 keys restored");
      clients.forEach(client -> client.check(cluster.node(2)));
    }
  }

  private static void flush(RondoProcess node) {
    try (RawClient connection = node.connect()) {
      // after CLUSTERDOWN nothing was done
      Reply reply =
          await()
              .atMost(LIMIT)
              .until(
                  () -> connection.call("FLUSHALL"),
                  any -> !any.toString().startsWith("-CLUSTERDOWN"));
      assertThat(reply).isEqualTo(Reply.line("+OK"));
    }
  }

  private static String flushes(RondoProcess node) {
    return RondoProcess.command(
            LIMIT, "undo-flush", "--list", "--port", Integer.toString(node.port()))
        .output();
  }

  private static String undo(RondoProcess node) {
    Program.Result result =
        RondoProcess.command(LIMIT, "undo-flush", "--port", Integer.toString(node.port()));
    assertThat(result.exitCode()).as(result.output()).isZero();
    assertThat(result.output()).doesNotContain("transaction");
    return result.output();
  }

  private static void underLoad(List<Client> clients, List<RondoProcess> nodes, Runnable event) {
    AtomicBoolean isStopping = new AtomicBoolean();
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (Client client : clients) {
      RondoProcess node = nodes.get(ends.size() % nodes.size());
      ends.add(
          CompletableFuture.runAsync(
              () -> client.run(node, isStopping), Thread::startVirtualThread));
    }
    try {
      awaitRounds(clients, ends);
      event.run();
      awaitRounds(clients, ends);
    } finally {
      isStopping.set(true);
    }
    ends.forEach(CompletableFuture::join);
  }

  private static void awaitRounds(List<Client> clients, List<CompletableFuture<Void>> ends) {
    for (Client client : clients) {
      client.target = client.rounds.get() + ROUNDS;
    }
    await()
        .atMost(LIMIT)
        .until(() -> {
          ends.forEach(end -> end.getNow(null)); // throws if a client has failed
          return clients.stream().allMatch(client -> client.rounds.get() >= client.target);
        });
  }

  /** It has keys of its own, in many slots, and counts what was acknowledged. */
  private static final class Client {
    final AtomicInteger rounds = new AtomicInteger();
    int target;
    private final String prefix;
    private int renames;
    private boolean mayHaveRenamed;
    private long transfers;
    private long unknownTransfers;

    Client(int number) {
      this.prefix = "c" + number + ":";
    }

    private List<String> login(String name) {
      return List.of("SET", prefix + name, name, "PXAT", EXPIRY_MILLIS);
    }

    void prepare(RondoProcess node) {
      try (RawClient connection = node.connect()) {
        assertThat(connection.callAll(IntStream.range(0, SESSIONS).mapToObj(i -> login("old" + i))))
            .noneMatch(Reply::isError);
        List<String> accounts = List.of("MSET", prefix + "payer", "0", prefix + "payee", "0");
        assertThat(connection.callAll(List.of(login("renamed0"), accounts).stream()))
            .noneMatch(Reply::isError);
      }
    }

    void run(RondoProcess node, AtomicBoolean isStopping) {
      try (RawClient connection = node.connect()) {
        while (!isStopping.get()) {
          int round = rounds.get();
          rename(connection);
          transfer(connection);
          List<String> logout = List.of("DEL", prefix + "old" + 2 * round);
          for (List<String> command : List.of(logout, login("new" + round))) {
            Reply reply;
            do {
              reply = connection.call(command.toArray(String[]::new));
            } while (isTransient(reply));
            assertThat(reply.isError()).as("%s", reply).isFalse();
          }
          rounds.incrementAndGet();
        }
      }
    }

    /** On a busy machine, nodes suspect each other at times. */
    private static boolean isTransient(Reply reply) {
      return reply.toString().matches("-(TIMEOUT|CLUSTERDOWN) .*");
    }

    private void rename(RawClient connection) {
      String next = prefix + "renamed" + (renames + 1);
      Reply reply = connection.call("RENAME", prefix + "renamed" + renames, next);
      if (isTransient(reply)) {
        mayHaveRenamed = true;
        return;
      }
      assertThat(reply).isIn(Reply.line("+OK"), Reply.line("-ERR no such key"));
      if (!reply.isError()
          || (mayHaveRenamed && connection.call("EXISTS", next).equals(Reply.line(":1")))) {
        renames++;
        mayHaveRenamed = false;
      }
    }

    private void transfer(RawClient connection) {
      Reply paid = connection.call("EVAL", TRANSFER, "2", prefix + "payer", prefix + "payee");
      if (isTransient(paid)) {
        unknownTransfers++;
      } else {
        transfers += paid.integer();
      }
    }

    void check(RondoProcess node) {
      try (RawClient connection = node.connect()) {
        assertThat(present(connection, "old", SESSIONS))
            .isEqualTo(numbers(SESSIONS, i -> i % 2 == 1 || i >= 2 * rounds.get()));
        assertThat(present(connection, "new", rounds.get())).hasSize(rounds.get());
        assertThat(present(connection, "renamed", renames + 2))
            .isIn(List.of(renames), List.of(mayHaveRenamed ? renames + 1 : renames));
        long paid = Long.parseLong(connection.call("GET", prefix + "payee").string());
        assertThat(paid).isBetween(transfers, transfers + unknownTransfers);
        assertThat(connection.call("GET", prefix + "payer").string()).isEqualTo("" + -paid);
      }
    }

    /** The numbers of the sessions that exist with their exact TTL. */
    private List<Integer> present(RawClient connection, String name, int count) {
      List<Reply> expiries =
          connection.callAll(
              IntStream.range(0, count).mapToObj(i -> List.of("PEXPIRETIME", prefix + name + i)));
      assertThat(expiries)
          .extracting(Reply::integer)
          .isSubsetOf(-2L, Long.parseLong(EXPIRY_MILLIS));
      return numbers(count, i -> expiries.get(i).integer() > 0);
    }

    private static List<Integer> numbers(int count, IntPredicate condition) {
      return IntStream.range(0, count).filter(condition).boxed().toList();
    }
  }
}
