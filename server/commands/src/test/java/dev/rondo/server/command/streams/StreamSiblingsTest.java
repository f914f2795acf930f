package dev.rondo.server.command.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.CommonRows;
import dev.rondo.storage.entry.Entry;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two nodes change the same stream at once and are merged. */
final class StreamSiblingsTest {
  private CommandHarness one;
  private CommandHarness other;

  @BeforeEach
  void open() {
    one = node(1);
    other = node(2);
  }

  /** The seed gives a node its actor; the second one's clock is ahead, so its writes are later. */
  private static CommandHarness node(int seed) {
    CommandHarness.SettableClock clock = new CommandHarness.SettableClock();
    clock.advanceMillis(seed);
    return CommandHarness.over(
        HeapStores.open(1 << 20, clock, seed),
        clock,
        CommonRows.with(new StreamCommands(clock).rows(), clock));
  }

  @AfterEach
  void close() {
    one.close();
    other.close();
  }

  private void both(String... lines) {
    Arrays.stream(lines).forEach(one::runLine);
    other.plant("s", one.existing("s"));
  }

  private void merge() {
    Entry merged = one.existing("s").merge(other.existing("s"));
    Entry mergedThere = other.existing("s").merge(one.existing("s"));
    one.plant("s", merged);
    other.plant("s", mergedThere);
  }

  /** What both answer now; it is the same. */
  private String ask(String line) {
    String answer = one.runLine(line);
    assertThat(other.runLine(line)).as(line).isEqualTo(answer);
    return answer;
  }

  @Test
  void entriesOfBothAreThereAndDeletedOnesAreNot() {
    both("XADD s 1 f v", "XADD s 2 f v", "XADD s 3 f v");
    one.runLine("XADD s 5 f one");
    one.runLine("XDEL s 2");
    other.runLine("XADD s 4 f other");
    other.runLine("XTRIM s MINID 2");
    merge();
    assertThat(ask("XRANGE s - +"))
        .isEqualTo(
            String.join(
                "",
                "*3\r\n*2\r\n$3\r\n3-0\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n",
                "*2\r\n$3\r\n4-0\r\n*2\r\n$1\r\nf\r\n$5\r\nother\r\n",
                "*2\r\n$3\r\n5-0\r\n*2\r\n$1\r\nf\r\n$3\r\none\r\n"));
  }

  /** The later write to the metadata is the other's, and the higher id is this one's. */
  @Test
  void theLastIdIsTheHighestOne() {
    both("XADD s 1 f v");
    one.runLine("XADD s 9 f v");
    one.runLine("XDEL s 9");
    other.runLine("XADD s 4 f v");
    merge();
    assertThat(ask("XINFO STREAM s")).contains("last-generated-id\r\n$3\r\n9-0\r\n");
    assertThat(ask("XINFO STREAM s")).contains("max-deleted-entry-id\r\n$3\r\n9-0\r\n");
    assertThat(one.runLine("XADD s 9 f v")).startsWith("-ERR The ID specified in XADD is equal");
    assertThat(one.runLine("XADD s 9-* f v")).isEqualTo("$3\r\n9-1\r\n");
  }

  @Test
  void laterEntryWinsAmongEqualIds() {
    both("XADD s 1 f v");
    one.runLine("XADD s 2 f one");
    other.runLine("XADD s 2 f other");
    merge();
    assertThat(ask("XRANGE s 2 2")).endsWith("$5\r\nother\r\n");
    assertThat(ask("XLEN s")).isEqualTo(":2\r\n");
  }

  @Test
  void aGroupIsWhereItCameFurther() {
    both("XADD s 1 f v", "XADD s 2 f v", "XADD s 3 f v", "XGROUP CREATE s g 0");
    one.runLine("XREADGROUP GROUP g a COUNT 2 STREAMS s >");
    other.runLine("XREADGROUP GROUP g b COUNT 1 STREAMS s >");
    merge();
    assertThat(ask("XINFO GROUPS s")).contains("last-delivered-id\r\n$3\r\n2-0\r\n");
    // Both were handed the first entry; it is the later one's.
    assertThat(ask("XPENDING s g"))
        .isEqualTo(
            String.join(
                "",
                "*4\r\n:2\r\n$3\r\n1-0\r\n$3\r\n2-0\r\n",
                "*2\r\n*2\r\n$1\r\na\r\n$1\r\n1\r\n*2\r\n$1\r\nb\r\n$1\r\n1\r\n"));
    assertThat(ask("XREADGROUP GROUP g a STREAMS s 0")).contains("2-0").doesNotContain("1-0");
    assertThat(ask("XREADGROUP GROUP g b STREAMS s 0")).contains("1-0").doesNotContain("2-0");
  }

  @Test
  void acknowledgedEntryHasNoConsumer() {
    both("XADD s 1 f v", "XGROUP CREATE s g 0");
    one.runLine("XREADGROUP GROUP g a STREAMS s >");
    other.runLine("XREADGROUP GROUP g b STREAMS s >");
    merge();
    assertThat(ask("XACK s g 1")).isEqualTo(":1\r\n");
    assertThat(one.runLine("XINFO CONSUMERS s g")).doesNotContain("pending\r\n:1");
    assertThat(ask("XPENDING s g")).startsWith("*4\r\n:0\r\n");
  }

  /** The one claims what the other gets again: whose it is, its index says, too. */
  @Test
  void claimIsConcurrentWithRetry() {
    both("XADD s 1 f v", "XGROUP CREATE s g 0", "XREADGROUP GROUP g a STREAMS s >");
    one.runLine("XCLAIM s g b 0 1");
    other.runLine("XREADGROUP GROUP g a STREAMS s 0");
    merge();
    assertThat(ask("XPENDING s g")).endsWith("*1\r\n*2\r\n$1\r\na\r\n$1\r\n1\r\n");
    assertThat(ask("XREADGROUP GROUP g b STREAMS s 0")).endsWith("$1\r\ns\r\n*0\r\n");
    assertThat(ask("XREADGROUP GROUP g a STREAMS s 0")).contains("1-0");
    assertThat(ask("XGROUP DELCONSUMER s g b")).isEqualTo(":0\r\n");
    assertThat(ask("XGROUP DELCONSUMER s g a")).isEqualTo(":1\r\n");
    assertThat(ask("XPENDING s g")).startsWith("*4\r\n:0\r\n");
  }

  @Test
  void consumerCanBeRemovedAfterLosingEntry() {
    both("XADD s 1 f v", "XGROUP CREATE s g 0");
    one.runLine("XREADGROUP GROUP g a STREAMS s >");
    other.runLine("XREADGROUP GROUP g b STREAMS s >");
    merge();
    assertThat(ask("XGROUP DELCONSUMER s g a")).isEqualTo(":0\r\n");
    assertThat(ask("XPENDING s g")).contains("$1\r\nb\r\n$1\r\n1\r\n");
    assertThat(ask("XREADGROUP GROUP g b STREAMS s 0")).contains("1-0");
  }

  /** Leftovers of a removed group do not appear in a new group of the same name. */
  @Test
  void aNewGroupBeginsEmpty() {
    both("XADD s 1 f v", "XGROUP CREATE s g 0", "XREADGROUP GROUP g a STREAMS s >");
    one.runLine("XGROUP DESTROY s g");
    other.runLine("XCLAIM s g b 0 1");
    merge();
    assertThat(ask("XPENDING s g")).startsWith("-NOGROUP");
    assertThat(ask("XGROUP CREATE s g 0")).isEqualTo("+OK\r\n");
    assertThat(ask("XPENDING s g")).startsWith("*4\r\n:0\r\n");
    assertThat(ask("XINFO GROUPS s")).contains("consumers\r\n:0\r\n");
  }

  @Test
  void aCopyHasNoSiblings() {
    both("XADD s 1 f v", "XGROUP CREATE s g 0");
    one.runLine("XREADGROUP GROUP g a STREAMS s >");
    other.runLine("XREADGROUP GROUP g b STREAMS s >");
    merge();
    assertThat(ask("COPY s t")).isEqualTo(":1\r\n");
    assertThat(ask("XPENDING t g")).endsWith("*1\r\n*2\r\n$1\r\nb\r\n$1\r\n1\r\n");
    assertThat(one.runLine("XINFO CONSUMERS t g")).contains("pending\r\n:0", "pending\r\n:1");
    String dump = ask("DUMP s");
    assertThat(dump).isEqualTo(ask("DUMP t"));
  }

  /** A stream that was deleted here and written there is what was written. */
  @Test
  void deletionIsConcurrentWithEntry() {
    both("XADD s 1 f v", "XADD s 2 f v");
    other.runLine("XADD s 3 f v");
    Entry written = other.existing("s");
    one.runLine("XDEL s 1 2");
    one.plant("s", one.existing("s").merge(written));
    assertThat(one.runLine("XLEN s")).isEqualTo(":1\r\n");
    assertThat(one.runLine("XADD s 3 f v")).startsWith("-ERR");
  }
}
