package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.HOP_MILLIS;
import static dev.rondo.server.simulation.CommitScene.scenes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.MessageCodec;
import dev.rondo.storage.Effort;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Transactions that use a large collection of another node. They see one version of it, and fetch
 * only the pages that they need.
 */
final class RemoteCollectionSimulationTest {
  private static final int BATCH = 500;

  private static void fill(CommitScene s, String command, int size, IntFunction<String> element) {
    for (int from = 0; from < size; from += BATCH) {
      String some =
          IntStream.range(from, from + BATCH).mapToObj(element).collect(Collectors.joining(" "));
      assertThat(s.await(s.begin(s.b, command + " " + some)).isDone()).isTrue();
    }
  }

  private static String item(int i) {
    return "%050d".formatted(i);
  }

  /** The bytes between the nodes for one command in a transaction that A runs. */
  private static long bytesFor(CommitScene s, AtomicLong sent, String line) {
    s.pass(200);
    long before = sent.get();
    assertThat(s.reply(s.a, "MULTI; SET %s 1; %s; EXEC", s.keyOf(s.a), line)).matches("OK, \\d+");
    s.pass(200);
    return sent.get() - before;
  }

  @Test
  void bytesForAPushDoNotGrowWithTheCollection() {
    scenes(s -> {
      AtomicLong sent = new AtomicLong();
      s.cluster.network.addTap((_, _, connectionClass, message) -> {
        if (connectionClass != ConnectionClass.GOSSIP) {
          sent.addAndGet(MessageCodec.frame(message).tailBytes());
        }
      });
      String y = s.keyOf(s.b);
      fill(s, "RPUSH " + y + "short", 2000, RemoteCollectionSimulationTest::item);
      fill(s, "RPUSH " + y + "long", Effort.of(8000, 20_000), RemoteCollectionSimulationTest::item);
      fill(s, "ZADD " + y + "scores", 10_000, i -> i + " " + item(i));
      long few = bytesFor(s, sent, "LPUSH " + y + "short new");
      assertThat(few).isBetween(1L, 20_000L);
      assertThat(bytesFor(s, sent, "LPUSH " + y + "long new")).isLessThan(2 * few);
      assertThat(bytesFor(s, sent, "ZADD " + y + "scores 7000 " + item(7000) + "x"))
          .isLessThan(50_000L);
    });
  }

  /** The list changes, and then its leaseholder restarts, while the executor fetches its pages. */
  @Test
  void workSeesOneVersionOfATreeOnAnotherNode() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.b);
      fill(s, "RPUSH " + y, 3000, RemoteCollectionSimulationTest::item);
      String items =
          IntStream.range(0, 3000)
              .mapToObj(RemoteCollectionSimulationTest::item)
              .collect(Collectors.joining(", "));
      String readAll = "MULTI; GET %s; LRANGE %s 0 -1; EXEC".formatted(x, y);
      CompletableFuture<Answer> read = s.begin(s.a, readAll);
      s.pass(3 * HOP_MILLIS);
      s.reply(s.b, "MULTI; LSET %s 1000 new; LSET %<s 2000 new; EXEC", y);
      String changed = items.replace(item(1000), "new").replace(item(2000), "new");
      assertThat(s.await(read).text()).isIn("(nil), " + items, "(nil), " + changed);

      CompletableFuture<Answer> removed =
          s.begin(s.a, "MULTI; INCR %s; LREM %s 0 new; EXEC".formatted(x, y));
      s.pass(3 * HOP_MILLIS);
      s.b.crash();
      s.b.start();
      assertThat(s.await(removed).text()).isEqualTo("1, 2");
      assertThat(s.reply(s.a, readAll)).isEqualTo("1, " + changed.replace("new, ", ""));
    });
  }
}
