package dev.rondo.server.command.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandFacts;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.CommonRows;
import dev.rondo.server.command.Transcript;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.storage.entry.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The replies in the transcript are those of Redis 7.0.15; the progress of groups is that of 8.8.0.
 */
final class StreamCommandsTest {
  private CommandHarness harness;

  @BeforeEach
  void open() {
    harness =
        CommandHarness.open(clock -> CommonRows.with(new StreamCommands(clock).rows(), clock));
  }

  @AfterEach
  void close() {
    harness.close();
  }

  @TestFactory
  Stream<DynamicTest> answersWhatRedisAnswers() {
    return Transcript.tests(getClass(), "streams.transcript", harness);
  }

  @Test
  void declarationsMatchRedis() throws IOException {
    List<CommandSpec> rows =
        new StreamCommands(InstantSource.system())
            .rows().stream()
                .flatMap(row -> Stream.concat(Stream.of(row), row.subcommands().values().stream()))
                .toList();
    try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream("streams.facts"))) {
      assertThat(CommandFacts.of(rows))
          .containsExactlyElementsOf(Bytes.text(in.readAllBytes()).lines().toList());
    }
    assertThat(rows).allSatisfy(row -> assertThat(row.summary()).endsWith("."));
  }

  @Test
  void anIdIsTheTimeAndNeverFallsBack() {
    assertThat(add("*")).isEqualTo("1700000000000-0");
    assertThat(add("*")).isEqualTo("1700000000000-1");
    harness.clock().advanceMillis(5);
    assertThat(add("*")).isEqualTo("1700000000005-0");
    harness.clock().advanceMillis(-1000);
    assertThat(add("*")).isEqualTo("1700000000005-1");
    harness.runLine("XTRIM s MAXLEN 0");
    assertThat(add("*")).isEqualTo("1700000000005-2");
    assertThat(add("1800000000000-18446744073709551615"))
        .isEqualTo("1800000000000-18446744073709551615");
    assertThat(add("*")).isEqualTo("1800000000001-0");
  }

  private String add(String id) {
    return harness.runLine("XADD s " + id + " f v").split("\r\n", -1)[1];
  }

  /** What Redis cuts off a stream to which entries were only ever added at the end. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "MAXLEN ~ 250 | 0 | 250",
        "MAXLEN ~ 249 | 0 | 250",
        "MAXLEN ~ 150 | 100 | 150",
        "MAXLEN ~ 149 | 100 | 150",
        "MAXLEN ~ 50 | 200 | 50",
        "MAXLEN ~ 49 | 200 | 50",
        "MAXLEN ~ 0 | 250 | 0",
        "MAXLEN ~ 0 LIMIT 249 | 200 | 50",
        "MAXLEN ~ 0 LIMIT 99 | 0 | 250",
        "MINID ~ 100 | 0 | 250",
        "MINID ~ 101 | 100 | 150",
        "MINID ~ 251 | 250 | 0",
        "MAXLEN 33 | 217 | 33",
        "MINID 100 | 99 | 151",
      })
  void trims(String row) {
    String[] parts = row.split(" \\| ", -1);
    for (int i = 1; i <= 250; i++) {
      add(Integer.toString(i));
    }
    assertThat(harness.runLine("XTRIM s " + parts[0])).isEqualTo(":" + parts[1] + "\r\n");
    assertThat(harness.runLine("XLEN s")).isEqualTo(":" + parts[2] + "\r\n");
  }

  /** Consumers have two times since Redis 7.2, and exist from when they first ask. */
  @Test
  void timesOfConsumers() {
    add("1");
    harness.runLine("XGROUP CREATE s g 0");
    harness.runLine("XREADGROUP GROUP g c STREAMS s >");
    harness.clock().advanceMillis(100);
    assertThat(harness.runLine("XREADGROUP GROUP g c STREAMS s >")).isEqualTo("*-1\r\n");
    assertThat(harness.runLine("XREADGROUP GROUP g new STREAMS s >")).isEqualTo("*-1\r\n");
    assertThat(harness.runLine("XCLAIM s g claimer 500 1")).isEqualTo("*0\r\n");
    assertThat(harness.runLine("XAUTOCLAIM s g zealous 500 0"))
        .isEqualTo("*3\r\n$3\r\n0-0\r\n*0\r\n*0\r\n");
    harness.clock().advanceMillis(10);
    assertThat(lines("XINFO CONSUMERS s g"))
        .containsSubsequence("c", ":1", "idle", ":10", "inactive", ":110")
        .containsSubsequence("claimer", ":0", "idle", ":10", "inactive", ":-1")
        .containsSubsequence("new", ":0", "idle", ":10", "inactive", ":-1")
        .containsSubsequence("zealous", ":0", "idle", ":10", "inactive", ":-1");
    assertThat(lines("XINFO STREAM s FULL"))
        .containsSubsequence("c", ":1700000000000", ":1")
        .containsSubsequence("consumers", "c", ":1700000000100", ":1700000000000", ":1")
        .containsSubsequence("new", "seen-time", ":1700000000100", "active-time", ":-1");
  }

  private List<String> lines(String command) {
    return List.of(harness.runLine(command).split("\r\n", -1));
  }

  @Test
  void claimTakesTheLongestIdleEntriesAndThenNewOnes() {
    List.of("1", "2", "3", "4", "5").forEach(this::add);
    harness.runLine("XGROUP CREATE s g 0");
    harness.runLine("XREADGROUP GROUP g a COUNT 3 STREAMS s >");
    harness.clock().advanceMillis(10);
    harness.runLine("XCLAIM s g a 0 1");
    harness.runLine("XDEL s 2");
    harness.clock().advanceMillis(100);
    harness.runLine("XREADGROUP GROUP g a COUNT 1 STREAMS s >");

    assertThat(lines("XREADGROUP GROUP g b CLAIM 100 COUNT 1 STREAMS s >"))
        .containsSubsequence("*4", "3-0", ":110", ":1")
        .doesNotContain("1-0", "5-0");
    assertThat(lines("XREADGROUP GROUP g b CLAIM 100 STREAMS s >"))
        .containsSubsequence("1-0", ":100", ":2", "5-0", ":0", ":0")
        .doesNotContain("2-0", "3-0", "4-0");
    assertThat(lines("XPENDING s g - + 10 b"))
        .containsSubsequence("1-0", ":0", ":3", "3-0", ":0", ":2", "5-0", ":0", ":1");
  }

  /** One that waits is made a consumer, and then tries without changing anything. */
  @Test
  void attemptsAreNoNews() {
    add("1");
    harness.runLine("XGROUP CREATE s g $");
    harness.runLine("XREADGROUP GROUP g c BLOCK 1000 STREAMS s >");
    Entry before = harness.existing("s");
    assertThat(harness.runLine("XREADGROUP GROUP g c BLOCK 1000 STREAMS s >")).isEqualTo("*-1\r\n");
    assertThat(harness.existing("s").version()).isEqualTo(before.version());
  }

  @Test
  void resp3HasMaps() {
    harness.session().respVersion(RespVersion.RESP3);
    add("1-1");
    assertThat(harness.runLine("XREAD STREAMS s 0"))
        .isEqualTo("%1\r\n$1\r\ns\r\n*1\r\n*2\r\n$3\r\n1-1\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n");
    assertThat(harness.runLine("XREAD STREAMS s 5")).isEqualTo("_\r\n");
    harness.runLine("XGROUP CREATE s g 0");
    assertThat(harness.runLine("XPENDING s g")).isEqualTo("*4\r\n:0\r\n_\r\n_\r\n_\r\n");
    assertThat(harness.runLine("XINFO GROUPS s")).startsWith("*1\r\n%6\r\n$4\r\nname\r\n");
    assertThat(harness.runLine("XINFO STREAM s")).startsWith("%10\r\n$6\r\nlength\r\n:1\r\n");
    assertThat(harness.runLine("XINFO STREAM s FULL")).startsWith("%9\r\n");
    assertThat(harness.runLine("XRANGE s - + COUNT 0")).isEqualTo("_\r\n");
  }

  /** A write that changes nothing creates no version. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "XDEL s 5",
        "XTRIM s MAXLEN 1",
        "XTRIM s MINID 1",
        "XACK s g 5",
        "XACK s none 1",
        "XGROUP DESTROY s none",
        "XGROUP CREATECONSUMER s g c",
        "XGROUP DELCONSUMER s g none",
        "XADD none NOMKSTREAM * f v",
        "XADD s 1 f v",
        "XGROUP CREATE s g 0",
      })
  void unchangedRowIsNotWritten(String command) {
    add("1");
    harness.runLine("XGROUP CREATE s g 0");
    harness.runLine("XGROUP CREATECONSUMER s g c");
    Entry before = harness.existing("s");
    harness.runLine(command);
    assertThat(harness.existing("s").version()).isEqualTo(before.version());
    assertThat(harness.entry("none")).isNull();
  }

  /** Names may be any bytes, and one may begin with another. */
  @Test
  void namesAreUnique() {
    add("1");
    for (String group : List.of("", "g", "gg", "\\x00", "\\xff")) {
      assertThat(harness.runLine("XGROUP CREATE s \"" + group + "\" 0")).isEqualTo("+OK\r\n");
      for (String consumer : List.of("", "c", "cc", "\\x00", "\\xff\\xff")) {
        assertThat(
                harness.runLine(
                    "XREADGROUP GROUP \"%s\" \"%s\" STREAMS s >".formatted(group, consumer)))
            .startsWith(consumer.isEmpty() ? "*1\r\n" : "*-1\r\n");
      }
    }
    assertThat(harness.runLine("XGROUP DELCONSUMER s g \"\"")).isEqualTo(":1\r\n");
    assertThat(harness.runLine("XGROUP DELCONSUMER s g c")).isEqualTo(":0\r\n");
    assertThat(harness.runLine("XGROUP DESTROY s \"\"")).isEqualTo(":1\r\n");
    assertThat(harness.runLine("XPENDING s g - + 10")).isEqualTo("*0\r\n");
    assertThat(lines("XPENDING s gg - + 10 \"\"")).startsWith("*1", "*4", "$3", "1-0", "$0", "");
    assertThat(lines("XINFO GROUPS s"))
        .containsSubsequence("\0", ":5", "g", ":3", "gg", ":5", "\u00ff", ":5");
  }
}
