package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.simulation.LoneLeaseholder.Sent;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.StoredRowCodec;
import dev.rondo.storage.version.Reset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The cases of {@code docs/reference/CONSISTENCY.md}, "Counters between data centres" and
 * "Deletion". No rule is set.
 */
final class CounterMergeTest {
  private final SettableClock clock = new SettableClock();
  private final Region east = new Region(1);
  private final Region west = new Region(2);
  private String key = "k";

  private final class Region {
    final LoneLeaseholder node;
    final List<Sent> unsent = new ArrayList<>();

    Region(int number) {
      node = new LoneLeaseholder(number, clock, null);
    }

    /** Runs commands that semicolons separate. {@code WAIT} lets milliseconds pass. */
    void run(String commands) {
      for (String command : commands.split("; ", -1)) {
        if (command.startsWith("WAIT ")) {
          clock.advanceMillis(Long.parseLong(command.substring("WAIT ".length())));
          node.sweep(key);
        } else if (!command.isEmpty()) {
          clock.advanceMillis(1);
          Sent sent = node.run(key, command);
          if (sent != null) {
            unsent.add(sent);
          }
        }
      }
    }

    void sendTo(Region other) {
      unsent.forEach(sent -> other.node.merge(key, sent));
      unsent.clear();
    }

    String ask(String command) {
      return node.ask(command.replace("@", key));
    }

    int rowBytes() {
      return StoredRowCodec.encode(StoredRow.of(node.row(key))).length;
    }
  }

  @AfterEach
  void close() {
    east.node.close();
    west.node.close();
  }

  private void exchange() {
    east.sendTo(west);
    west.sendTo(east);
  }

  /** Both regions see the first commands, which the east runs. The others are concurrent. */
  private void play(String first, String inEast, String inWest) {
    east.run(first);
    exchange();
    east.run(inEast);
    west.run(inWest);
    exchange();
  }

  private void assertBoth(String read, String reply) {
    assertThat(List.of(east.ask(read), west.ask(read))).as(read).containsOnly(reply);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                 | INCRBY @ 100              | INCR @; INCR @; INCR @ | 103
          SET @ 50           | INCR @                    | DECRBY @ 5; DECR @     | 45
          ''                 | SET @ 0 NX; INCRBY @ 6    | SET @ 0 NX; INCRBY @ 5 | 11
          INCRBY @ 10        | INCRBY @ 3                | SET @ 100              | 103
          INCRBY @ 10        | INCRBY @ 3                | DEL @                  | 3
          INCRBY @ 10        | INCRBY @ 3                | DEL @; INCR @; DEL @   | 3
          INCRBY @ 10        | INCRBY @ 3                | GETDEL @; INCR @       | 4
          INCRBY @ 10        | SET @ 5; INCR @           | SET @ 100; INCR @      | 102
          INCRBY @ 10        | INCRBY @ 3                | APPEND @ 0             | 103
          INCRBY @ 10        | INCRBY @ 3                | SET @ text             | text
          INCRBYFLOAT @ 0.1  | INCRBYFLOAT @ 0.2         | INCRBYFLOAT @ 0.4      | 0.7
          INCR @             | INCRBYFLOAT @ 0.5         | INCR @                 | 2.5
          SET @ 9 PX 50      | INCR @; PEXPIRE @ 900     | WAIT 100               | 10
          INCREX @ PX 50     | PEXPIRE @ 900; INCRBY @ 2 | WAIT 100; INCRBY @ 4   | 7
          INCREX @ PX 50     | INCRBY @ 2                | WAIT 100; INCRBY @ 4   | 4
          INCREX @ PX 50     | INCRBY @ 2                | WAIT 100; INCRBY @ 4; PEXPIRE @ 900 | 4
          INCREX @ PX 50     | INCRBY @ 2                | WAIT 100; SET @ 0 NX PX 900; INCRBY @ 4 | 4
          INCREX @ PX 50     | INCRBY @ 2; PEXPIRE @ 60  | WAIT 100; INCRBY @ 4; PEXPIRE @ 900 | 4
          INCREX @ PX 50     | INCRBY @ 2; PEXPIRE @ 900 | WAIT 100; INCRBY @ 4; PEXPIRE @ 900 | 7
          ''                 | INCRBY @ 2; PEXPIRE @ 50  | WAIT 100; INCRBY @ 4; PEXPIRE @ 900 | 4
          """)
  void stringsAddUp(String first, String inEast, String inWest, String total) {
    play(first, inEast, inWest);
    assertBoth("GET @", total);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          HSET @ a 50    | HINCRBY @ a 3 | HINCRBYFLOAT @ a 0.5                              | 53.5
          HINCRBY @ a 10 | HINCRBY @ a 3 | HSET @ a 100                                      | 103
          HINCRBY @ a 10 | HINCRBY @ a 3 | HDEL @ a                                          | 3
          HINCRBY @ a 10 | HINCRBY @ a 3 | DEL @                                             | 3
          HINCRBY @ a 10 | HINCRBY @ a 3 | HEXPIRE @ 9 FIELDS 1 a; HINCRBY @ a 1             | 14
          HINCRBY @ a 10 | HINCRBY @ a 3 | HGETEX @ EX 9 FIELDS 1 a; HPERSIST @ FIELDS 1 a   | 13
          HSET @ b 1     | ''            | HINCRBY @ a 5; HPEXPIRE @ 9 FIELDS 1 a; WAIT 20; HINCRBY @ a 1 | 1
          HSET @ b 1; HINCRBY @ a 10; HPEXPIRE @ 50 FIELDS 1 a | HPEXPIRE @ 900 FIELDS 1 a | WAIT 100; HINCRBY @ a 1 | 11
          HSET @ b 1; HINCRBY @ a 10; HPEXPIRE @ 50 FIELDS 1 a | HINCRBY @ a 2 | WAIT 100; HINCRBY @ a 1 | 1
          """)
  void fieldsAddUp(String first, String inEast, String inWest, String total) {
    play(first, inEast, inWest);
    assertBoth("HGET @ a", total);
  }

  /** {@code +3 50} adds 3 to a field, and then lets it live for 50 ms, as a rate limit does. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          +10 50             | +3 900                | WAIT 100; +1 900 | 14
          +10 900            | +3 900                | +1 900           | 14
          +10 50             | HINCRBY @ a 3         | WAIT 100; +1 900 | 1
          ''                 | +10 50                | WAIT 100; +1 900 | 1
          ''                 | +10 50; HINCRBY @ a 3 | WAIT 100; +1 900 | 1
          ''                 | +10 50; +3 900        | WAIT 100; +1 900 | 14
          ''                 | HSET @ a 100          | +1 900           | 101
          HSET @ a 7; +3 50  | +3 900                | WAIT 100; +1 900 | 14
          +10 900            | +3 900                | HSET @ a 0; +1 900 | 4
          """)
  void aFieldKeepsWhatWasRenewedAndLosesWhatHasExpired(
      String first, String inEast, String inWest, int total) {
    UnaryOperator<String> spelled =
        steps -> steps.replaceAll("\\+(\\d+) (\\d+)", "HINCRBY @ a $1; HPEXPIRE @ $2 FIELDS 1 a");
    // a hash without another field expires as a whole
    for (String other : List.of("", "HSET @ b 1; ")) {
      key += "+";
      play(other + spelled.apply(first), spelled.apply(inEast), spelled.apply(inWest));
      assertBoth("HGET @ a", "" + total);

      play("", "HINCRBY @ a 100", "HINCRBY @ a 200");
      assertBoth("HGET @ a", "" + (total + 300));
      play("", spelled.apply("+100 900"), spelled.apply("+200 900"));
      assertBoth("HGET @ a", "" + (total + 600));
    }
  }

  @Test
  void aFieldThatExpiresAgainAndAgainInOneRegionKeepsItsCountAndItsSize() {
    for (int round = 1; round <= 60; round++) {
      play(
          "HINCRBY @ a 1; HPEXPIRE @ 50 FIELDS 1 a",
          "HPEXPIRE @ 900 FIELDS 1 a",
          "WAIT 100; HINCRBY @ a 1; HPEXPIRE @ 900 FIELDS 1 a");
      play("", "", "HINCRBY @ a 1");
      assertBoth("HGET @ a", "" + 3 * round);
      assertThat(west.rowBytes()).isLessThan(1100); // it stops growing after 17 rounds
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          INCR @        | PEXPIREAT @ #             | INCR @        | PEXPIRETIME @
          ''            | INCR @; PEXPIREAT @ #     | INCR @        | PEXPIRETIME @
          HINCRBY @ a 1 | PEXPIREAT @ #             | HINCRBY @ a 1 | PEXPIRETIME @
          HINCRBY @ a 1 | HPEXPIREAT @ # FIELDS 1 a | HINCRBY @ a 1 | HPEXPIRETIME @ FIELDS 1 a
          ''            | HINCRBY @ a 1; HPEXPIREAT @ # FIELDS 1 a | HINCRBY @ a 1 | HPEXPIRETIME @ FIELDS 1 a
          """)
  void noIncrementRemovesATtl(String first, String inEast, String inWest, String read) {
    String end = Long.toString(clock.millis() + 60_000);
    play(first, inEast.replace("#", end), inWest);
    assertBoth(read, end);
    west.run(inWest);
    exchange();
    assertBoth(read, end);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SET @ ada             | SET @ bob                | EXISTS @     | 0
          SET @ ada             | APPEND @ x               | EXISTS @     | 0
          HSET @ user ada       | HSET @ user ada seen 1   | EXISTS @     | 0
          HSET @ user ada n 7   | HEXPIRE @ 9 FIELDS 1 n   | EXISTS @     | 0
          HSET @ user ada n 7   | HSET @ a 1; HINCRBY @ n 2 | HGETALL @   | n, 2
          INCRBY @ 10           | INCRBY @ 3; PEXPIRE @ 900 | GET @       | 3
          SADD @ a              | SADD @ b                 | SMEMBERS @   | b
          ZADD @ 1 a            | ZADD @ 2 b               | ZCARD @      | 1
          RPUSH @ a             | RPUSH @ b                | LRANGE @ 0 9 | b
          XADD @ 1-1 f a        | XADD @ 2-1 f b           | XLEN @       | 1
          """)
  void aDeletionEndsConcurrentValuesAndKeepsConcurrentAdditions(
      String first, String inWest, String read, String reply) {
    play(first, "DEL @", inWest);
    assertBoth(read, reply);
  }

  @Test
  void onlyARowThatHasHadACounterNeedsItsContentsForAWrite() {
    play("HSET @ user ada n 7", "HSET @ n 8; HEXPIRE @ 9 FIELDS 1 n", "");
    assertThat(west.node.row(key).version().hasCounters()).isFalse();
    play("", "HINCRBY @ n 1", "HSET @ seen 1");
    assertThat(west.node.row(key).version().hasCounters()).isTrue();
  }

  @Test
  void withCounterLatestTheLaterValueWinsAndHasNoTally() {
    key = LoneLeaseholder.LATEST;
    play("", "INCRBY @ 100", "INCRBY @ 3");
    assertBoth("GET @", "3");
    east.run("INCR @");
    assertThat(((SingleElement) east.node.row(key).elements()).siblings()).isOne();
  }

  @Test
  void theTtlOfANewKeyRenewsNothingOfTheExpiredOneAlsoWithCounterLatest() {
    key = LoneLeaseholder.LATEST;
    play("HSET @ a 1; PEXPIRE @ 50", "HSET @ b 2", "WAIT 100; HSET @ c 3; PEXPIRE @ 900");

    assertBoth("HKEYS @", "c");
  }

  @Test
  void incrementsFromJustBeforeAnExpiryDoNotBringTheOldCountBack() {
    play("INCRBY @ 10; PEXPIRE @ 50", "", "");
    east.run("INCR @");
    west.run("INCRBY @ 20");
    west.sendTo(east);
    west.run("WAIT 100; INCREX @ BYINT 4 PX 900");
    exchange();

    assertBoth("GET @", "4");
  }

  @Test
  void aRenewalFromOneRegionLeavesRoomForThatOfAnother() {
    Region south = new Region(3);
    try (south.node) {
      east.run("INCRBY @ 10; PEXPIRE @ 50");
      south.run("INCRBY @ 200; PEXPIRE @ 50");
      east.sendTo(west);
      south.sendTo(west);
      east.run("PEXPIRE @ 900");
      south.run("PEXPIRE @ 900");
      west.run("WAIT 100; INCRBY @ 4");
      east.sendTo(west);
      south.sendTo(west);

      assertThat(west.ask("GET @")).isEqualTo("214");
    }
  }

  @Test
  void anOverflowingTotalIsExactAndTakesNoIncrementUntilItIsSet() {
    play("", "INCRBY @ " + Long.MAX_VALUE, "INCRBY @ 2");
    assertBoth("GET @", "9223372036854775809");
    assertThatThrownBy(() -> east.ask("DECR @")).hasMessageEndingWith("integer or out of range");
    play("SET @ 1", "INCR @", "INCR @");
    assertBoth("GET @", "3");
  }

  @Test
  void aCounterDoesNotGrowWithItsIncrementsResetsAndFailovers() {
    List<Integer> sizes = new ArrayList<>();
    for (int round = 0; round < 60; round++) {
      clock.advanceMillis(1);
      Optional.ofNullable(east.node.failOver(key)).ifPresent(east.unsent::add);
      play("INCR @", "INCR @; DECR @", round % 3 == 0 ? "DEL @; INCR @" : "DECR @");
      sizes.add(east.rowBytes());
    }
    assertThat(sizes).allMatch(bytes -> bytes < 400);
  }

  /** Only the west gets the increment by 5, and the east's next leaseholder lacks it. */
  @ParameterizedTest
  @CsvSource({"'', 11", "DEL @, 1", "SET @ 100, 101", "INCRBY @ 20, 31"})
  void aFailedIncrementThatAnotherRegionHasSeenCostsNoOther(String inWest, String total) {
    Region next = new Region(1);
    try (LoneLeaseholder node = next.node) {
      east.run("INCRBY @ 10");
      node.merge(key, east.unsent.getFirst());
      east.run("INCRBY @ 5");
      east.sendTo(west);
      west.run(inWest);

      clock.advanceMillis(1);
      next.unsent.add(node.failOver(key));
      next.run("INCR @");
      next.sendTo(west);
      west.sendTo(next);

      assertThat(List.of(next.ask("GET @"), west.ask("GET @"))).containsOnly(total);
    }
  }

  private static String forFields(int count, String command) {
    return IntStream.range(0, count)
        .mapToObj(i -> command.replace("#", "f" + i))
        .collect(Collectors.joining("; "));
  }

  @Test
  void theDeletionOfALargeHashResetsItsCountersWhereverTheyAre() {
    String plain =
        IntStream.range(0, 2000).mapToObj(i -> " p" + i + " v").collect(Collectors.joining());
    play(
        "HSET @" + plain + "; " + forFields(20, "HINCRBY @ # 10"),
        forFields(20, "HINCRBY @ # 3"),
        "DEL @");
    assertBoth("HLEN @", "20");
    IntStream.range(0, 20).forEach(i -> assertBoth("HGET @ f" + i, "3"));
  }

  /** The hash has more counters than a history has resets, and than a deletion reads. */
  @ParameterizedTest
  @CsvSource({"DEL @, 1", "DEL @; HSET @ other 1, 20", "SET @ text; DEL @, 3"})
  void theResetOfALargeHashBringsNoOldIncrementBack(String reset, int concurrent) {
    east.node.exchangeTakes(100);
    east.run(forFields(4200, "HINCRBY @ # 1000"));
    List<String> fields = List.of("f0", "f2000", "f998", "f999");
    for (int i = 0; i < 30; i++) {
      fields.forEach(field -> east.run("HINCRBY @ " + field + " 1000; WAIT 10"));
    }
    east.run(forFields(300, "HINCRBY @ later# 1"));
    exchange();
    east.run("HINCRBY @ f999 1000; HINCRBY @ f999 1000");
    exchange();

    east.node.exchangeTakes(60_000); // a partition
    west.run(reset);
    for (int i = 0; i < concurrent; i++) {
      fields.forEach(field -> east.run("HINCRBY @ " + field + " 1; WAIT 200"));
    }
    exchange();

    fields.forEach(field -> assertBoth("HGET @ " + field, "" + concurrent));
  }

  /** Spring Session changes one field and the TTL with each request. */
  @Test
  void aRequestOfASessionNeedsNoMoreBytesThanWithTheFormerDefaults() {
    try (LoneLeaseholder former = new LoneLeaseholder(1, clock, false)) {
      String login = "HSET @ user ada created 1 seen 1 body " + "x".repeat(2000);
      List.of(former, east.node).forEach(node -> node.run(key, login));
      int before = 0;
      int now = 0;
      for (int request = 0; request < 20; request++) {
        clock.advanceMillis(10_000);
        for (String command : List.of("HSET @ seen " + request, "EXPIRE @ 1800")) {
          before += EntryDeltaCodec.encode(former.run(key, command).delta()).length;
          now += EntryDeltaCodec.encodeCompactly(east.node.run(key, command).delta()).length;
        }
      }

      assertThat(now).isLessThanOrEqualTo(before);
    }
  }

  @Test
  void aRowKeepsTheLatestResetsUntilTheirRegionWritesAgain() {
    int fields = Reset.MAX_PER_LEASE + 10;
    String last = "f" + (fields - 1);
    east.run("HSET @ other 1; " + forFields(fields, "HINCRBY @ # 10"));
    exchange();
    west.run(forFields(fields, "HDEL @ #"));
    assertThat(west.node.row(key).version().history().resets()).hasSize(Reset.MAX_PER_LEASE);

    east.run("HINCRBY @ " + last + " 3");
    exchange();
    assertBoth("HGET @ " + last, "3");
    east.run("HSET @ other 2");
    exchange();
    assertThat(west.node.row(key).version().history().resets()).isEmpty();
  }
}
