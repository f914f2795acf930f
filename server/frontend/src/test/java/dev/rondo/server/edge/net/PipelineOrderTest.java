package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.dispatch.Dispatcher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The order of a pipeline on a single node, whose commands may wait for the disk. LATER is a read.
 */
final class PipelineOrderTest {
  private final NetFixture net = new NetFixture();

  @AfterEach
  void close() {
    net.close();
  }

  @ParameterizedTest
  @CsvSource({
    "LATER a, LATER b",
    "WRITE a, LATER b",
    "LATER a, WRITE b",
    "WRITE a, WRITE b",
    "WRITE {t}a, WRITE {t}b",
    "WRITE a, SEVERAL b c",
    "SEVERAL a b, LATER c",
    "SCRIPT a, WRITE b",
    "WRITE a, SCRIPT_RO b",
    "EXEC a, WRITE b",
    "WRITE a, EXEC b"
  })
  void secondCommandStartsWhenTheFirstIsAnswered(String first, String second) {
    net.connect().send(first, second);
    assertThat(net.unanswered).hasSize(1);
    net.answerNext();
    assertThat(net.unanswered).singleElement().matches(call -> second.contains(" " + call.text(1)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"TIMEOUT too slow", "CLUSTERDOWN too few"})
  void failureCancelsTheCommandsThatHaveArrivedAndNoLaterOne(String error) {
    NetFixture.Client client = net.connect();
    client.send("WRITE a", "WRITE b", "NOW c", "WRITE d");
    client.sendRaw("FAST ");

    net.unanswered.remove().fail(CommandException.refusal(error));
    client.send("e");
    net.endIteration();

    String cancelled = "-" + Dispatcher.CANCELLED + "\r\n";
    assertThat(client.received())
        .isEqualTo(
            "-"
                + error
                + "\r\n"
                + cancelled
                + NetFixture.bulk("c")
                + cancelled
                + NetFixture.bulk("e"));
    assertThat(net.unanswered).isEmpty();
  }

  @Test
  void otherErrorConcernsOnlyItsCommand() {
    net.connect().send("WRITE a", "WRITE b");

    net.unanswered.remove().fail(CommandException.refusal("OOM no room"));

    assertThat(net.unanswered).hasSize(1);
  }
}
