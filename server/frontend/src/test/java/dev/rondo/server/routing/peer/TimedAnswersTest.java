package dev.rondo.server.routing.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.session.Timeline;
import dev.rondo.storage.Stage;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TimedAnswersTest {
  private static final byte[] OK = {'+', 'O', 'K', '\r', '\n'};

  private final List<String> spent = new ArrayList<>();

  private byte[] decode(byte[] bytes) {
    return TimedAnswers.decode(bytes, (stage, nanos) -> spent.add(stage + " " + nanos));
  }

  @Test
  void timesPrecedeTheAnswer() {
    Timeline timeline = new Timeline(() -> 0);
    timeline.enter(Stage.QUEUE, 0);
    timeline.enter(Stage.LEASE, 1000);
    timeline.enter(Stage.REPLICAS, 3000);
    timeline.enter(Stage.DISK, 6000);
    timeline.enter(Stage.EXECUTION, 10_000);
    timeline.enter(Stage.QUEUE, 138_000);
    byte[] bytes = TimedAnswers.encode(timeline, OK);
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("05" + "01000203048001" + "2b4f4b0d0a");
    assertThat(decode(bytes)).isEqualTo(OK);
    assertThat(spent)
        .containsExactly(
            "QUEUE 1000",
            "FORWARDING 0",
            "LEASE 2000",
            "REPLICAS 3000",
            "DISK 4000",
            "EXECUTION 128000");
  }

  @Test
  void otherAnswersStayAsTheyAre() {
    assertThat(decode(OK)).isSameAs(OK);
    assertThat(decode(new byte[0])).isEmpty();
    assertThat(spent).isEmpty();
  }
}
