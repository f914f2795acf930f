package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.simulation.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/**
 * Counts the round trips and messages of transactions. Every message takes the same virtual time,
 * so the latency of a command is its number of sequential round trips.
 */
final class CommitCostSimulationTest {
  private static final int HOP_MILLIS = 10;

  /**
   * Finished transactions leave their transaction tables together, so messages are counted for a
   * series.
   */
  private static final int SERIES = 8;

  private static final int IDLE_MILLIS = 1200;
  private static final Set<Class<?>> COUNTED =
      Set.of(ForwardMessages.class, ReadMessages.class, WriteMessages.class);

  private static final String BOTH = "SET <x 1, SET <y 1";
  private static final String MULTI = "MULTI; INCR <x; INCR <y; EXEC";
  private static final String SAVE =
      "HMSET <x t 1, SADD <1 m, PEXPIRE <1 99000, APPEND <y 1, PEXPIRE <y 99000, PEXPIRE <x 99000";

  /**
   * The client is at A.
   *
   * @param leaseholders of x and y
   * @param before commands, as is {@code work}. Keys with a digit have any leaseholder
   */
  private record Row(
      String leaseholders, String before, String work, int roundTrips, int messages) {}

  private static final List<Row> ROWS =
      List.of(
          new Row("AA", BOTH, MULTI, 1, 4),
          new Row("AB", BOTH, MULTI, 4, 28),
          new Row("BA", BOTH, MULTI, 5, 30),
          new Row("BC", BOTH, MULTI, 5, 30),
          new Row("BC", BOTH, "MULTI; GET <x; INCR <y; EXEC", 5, 22),
          new Row("BC", BOTH, "MULTI; INCR <x; GET <y; EXEC", 5, 20),
          new Row("BC", BOTH, "MULTI; INCR <x; INCR <y; GET <yread; EXEC", 5, 30),
          new Row("AB", BOTH, "DEL <x <y", 4, 28),
          new Row("BA", BOTH, "DEL <x <y", 4, 28),
          new Row("BB", BOTH, "DEL <x <y", 1, 5),
          new Row("BB", BOTH, MULTI, 1, 5),
          new Row("BB", BOTH, "MULTI; GET <x; INCR <y; EXEC", 1, 5),
          new Row("BB", BOTH, "INCR <x", 1, 5),
          new Row("BC", BOTH, "DEL <x <y", 5, 30),
          new Row("AB", "SET <x 1", "DEL <x <y", 4, 18),
          new Row("AB", "SET <y 1", "DEL <x <y", 4, 20),
          new Row("BC", "SET <x 1", "DEL <x <y", 5, 20),
          new Row("BC", "SET <y 1", "DEL <x <y", 5, 22),
          new Row("BC", "GET <x", "DEL <x <y", 3, 7),
          new Row("BC", BOTH, "MGET <x <y <1 <2", 1, 4),
          new Row("BC", "SET <x 1", "RENAME <x <y", 5, 30),
          // the login of Spring Session's indexed repository
          new Row(
              "BC",
              "HSET <2 t 0, SET <3 1, SADD <1 x",
              "HGETALL <2, RENAME <2 <x, RENAME <3 <y, SADD <4 id, " + SAVE,
              24,
              95));

  private int messages;

  @Test
  void transactionsStayWithinTheirRoundTripsAndMessages() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 3, 3, false);
          s.evenLinks(HOP_MILLIS);
          s.cluster.network.addTap((_, _, _, message) -> count(message));
          SoftAssertions all = new SoftAssertions();
          ROWS.forEach(row -> measure(s, row, all));
          all.assertAll();
        });
  }

  /** Each batch is one write of its receiver's log, and carries the reply to the client's node. */
  @Test
  void transactionOfOneSlotIsOneBatchForEachReplica() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 3, 3, false);
          s.evenLinks(1);
          List<Message> sent = new ArrayList<>();
          s.cluster.network.addTap((_, _, _, message) -> sent.add(message));
          for (SimMember client : List.of(s.a, s.b, s.c)) {
            String like = "MULTI; SADD %slikers %s; HINCRBY %1$scounts likes 1; EXEC";
            String post = s.keyOf(s.a);
            s.reply(client, like, post, "first"); // A learns how promptly its replicas answer
            s.pass(IDLE_MILLIS);
            sent.clear();

            assertThat(s.reply(client, like, post, "second")).isEqualTo("1, 2");
            s.pass(5 * HOP_MILLIS);

            assertThat(sent).filteredOn(WriteMessages.Batch.class::isInstance).hasSize(2);
            assertThat(sent).noneMatch(ForwardMessages.ForwardBatchReply.class::isInstance);
          }
        });
  }

  private void count(Message message) {
    Class<?> mix = message.getClass().getEnclosingClass();
    messages += mix != null && COUNTED.contains(mix) ? 1 : 0;
  }

  private void measure(CommitScene s, Row row, SoftAssertions all) {
    List<String> series = new ArrayList<>();
    for (int i = 0; i < SERIES; i++) {
      String lines =
          (row.before + "/" + row.work)
              .replace("<x", keyOf(s, row.leaseholders.charAt(0) - 'A'))
              .replace("<y", keyOf(s, row.leaseholders.charAt(1) - 'A'));
      for (int digit = 1; digit <= 4; digit++) {
        lines = lines.replace("<" + digit, keyOf(s, (i + digit) % 3));
      }
      run(s, lines.split("/", 2)[0]);
      series.add(lines.split("/", 2)[1]);
    }
    s.pass(IDLE_MILLIS);
    messages = 0;
    long roundTrips = series.stream().mapToLong(lines -> run(s, lines)).max().orElseThrow();
    s.pass(IDLE_MILLIS);
    all.assertThat(roundTrips).as("round trips of %s", row).isBetween(1L, (long) row.roundTrips);
    all.assertThat(messages / SERIES).as("messages of %s", row).isBetween(1, row.messages);
  }

  private static String keyOf(CommitScene s, int node) {
    return s.keyOf(List.of(s.a, s.b, s.c).get(node));
  }

  /** Runs commands one after the other, and returns their round trips. */
  private static long run(CommitScene s, String lines) {
    return Stream.of(lines.split(", "))
        .mapToLong(line -> {
          Traffic client = new Traffic(s.cluster);
          Exchange exchange = client.begin(s.a, line);
          s.until("the reply", exchange::hasEnded);
          assertThat(exchange.answer().isDone()).as("%s", exchange).isTrue();
          s.pass(4 * HOP_MILLIS); // the next command shares no batch with this one
          return exchange.millis() / (2 * HOP_MILLIS);
        })
        .sum();
  }
}
