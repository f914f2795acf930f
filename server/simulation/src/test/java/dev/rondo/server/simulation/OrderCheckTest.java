package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.Level;
import dev.rondo.server.simulation.OrderCheck.Use;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All commands of the pipeline are in flight together. */
final class OrderCheckTest {
  private static Exchange exchange(String line, long beganNanos, long endedNanos, Answer answer) {
    Exchange exchange = new Exchange("A", Level.Named.QUORUM, line, beganNanos);
    exchange.end(answer, endedNanos);
    return exchange;
  }

  private static Use read(String key, long beganNanos, long endedNanos, String reply) {
    return new Use(
        List.of(key),
        List.of(),
        exchange("GET " + key, beganNanos, endedNanos, new Answer(Answer.Outcome.DONE, reply)));
  }

  private static Use write(String key) {
    return new Use(
        List.of(),
        List.of(key),
        exchange("SET " + key, 0, 9, new Answer(Answer.Outcome.DONE, "OK")));
  }

  /** Another client sees the second command, and then lacks the write of {@code data} before it. */
  private static void overtake(boolean acrossSlots, String key) {
    OrderCheck order = new OrderCheck(acrossSlots, false);
    order.pipeline.addAll(List.of(write("data"), write(key)));
    order.observations.addAll(List.of(read(key, 1, 2, "2"), read("data", 3, 4, Answer.NIL)));
    order.check();
  }

  @ParameterizedTest
  @CsvSource({"job, true", "{data}job, false", "data, false"})
  void rejectsAnOvertakenWrite(String key, boolean acrossSlots) {
    assertThatThrownBy(() -> overtake(acrossSlots, key)).hasMessageContaining("lacks write");
  }

  @Test
  void orderWithinSlotsLetsOtherSlotsPass() {
    assertThatCode(() -> overtake(false, "job")).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({"(nil), lacks write 1", "3, sees a later write"})
  void readSeesOnlyTheWriteBeforeIt(String reply, String mistake) {
    OrderCheck order = new OrderCheck(true, true);
    order.pipeline.addAll(List.of(write("k"), read("k", 0, 9, reply), write("k")));
    assertThatThrownBy(order::check).hasMessageContaining(mistake);
  }

  @Test
  void rejectsACommandThatRunsBehindAFailedOne() {
    OrderCheck order = new OrderCheck(true, true);
    Exchange failed =
        exchange(
            "SET data", 0, 2_000_000_000L, new Answer(Answer.Outcome.UNKNOWN, "TIMEOUT no answer"));
    order.pipeline.addAll(List.of(new Use(List.of(), List.of("data"), failed), write("job")));
    assertThatThrownBy(order::check).hasMessageContaining("overtakes a failed command");
  }
}
