package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class QueuedOutputTest {
  private final StringBuilder written = new StringBuilder();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final QueuedOutput output =
      new QueuedOutput(
          bytes -> written.append(new String(bytes, US_ASCII)),
          tasks::add,
          count -> line("dropped " + count));

  private static byte[] line(String text) {
    return (text + "\n").getBytes(US_ASCII);
  }

  @Test
  void linesKeepTheirOrder() {
    output.writeLater(line("a"));
    output.writeLater(line("b"));
    assertThat(written).isEmpty();

    output.write(line("c"));
    output.writeLater(line("d"));
    assertThat(written).hasToString("a\nb\nc\n");

    tasks.remove().run();
    assertThat(written).hasToString("a\nb\nc\nd\n");
    assertThat(tasks).isEmpty();
  }

  @Test
  void aFullQueueDropsLinesAndSaysSo() {
    output.writeLater(line("x".repeat(QueuedOutput.MAX_WAITING_BYTES)));
    output.writeLater(line("a"));
    output.writeLater(line("b"));
    tasks.remove().run();
    output.writeLater(line("c"));
    tasks.remove().run();

    assertThat(written.substring(QueuedOutput.MAX_WAITING_BYTES)).isEqualTo("\ndropped 2\nc\n");
  }
}
