package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.data.keyspace.Level;
import dev.rondo.server.simulation.OrderCheck.Kind;
import dev.rondo.server.simulation.OrderCheck.Use;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All commands of the pipeline are in flight together. */
final class OrderCheckTest {
  private static Use use(Kind kind, String key, long beganNanos, long endedNanos, String reply) {
    Exchange exchange = new Exchange("A", Level.Named.QUORUM, kind + " " + key, beganNanos);
    exchange.end(new Answer(Answer.Outcome.DONE, reply), endedNanos);
    return kind == Kind.READ
        ? new Use(kind, List.of(key), List.of(), exchange)
        : new Use(kind, List.of(), List.of(key), exchange);
  }

  /** Another client sees the second command, and then lacks the write of {@code data} before it. */
  private static void overtake(OrderCheck order, Kind kind, String key) {
    order.pipeline.addAll(List.of(use(Kind.WRITE, "data", 0, 9, "OK"), use(kind, key, 0, 9, "OK")));
    order.observations.addAll(
        List.of(use(Kind.READ, key, 1, 2, "2"), use(Kind.READ, "data", 3, 4, Answer.NIL)));
    order.check();
  }

  @ParameterizedTest
  @CsvSource({
    "PUSH, job, true, true",
    "BARRIER, job, true, true",
    "BARRIER, {data}job, false, true",
    "WRITE, {data}job, true, false",
    "WRITE, data, false, true"
  })
  void rejectsAnOvertakenWrite(Kind kind, String key, boolean acrossSlots, boolean mayRetry) {
    assertThatThrownBy(() -> overtake(new OrderCheck(acrossSlots, mayRetry), kind, key))
        .hasMessageContaining("lacks write");
  }

  @ParameterizedTest
  @CsvSource({"WRITE, job, true, false", "WRITE, {data}job, true, true", "PUSH, job, false, false"})
  void acceptsTheDocumentedExceptions(
      Kind kind, String key, boolean acrossSlots, boolean mayRetry) {
    assertThatCode(() -> overtake(new OrderCheck(acrossSlots, mayRetry), kind, key))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({"(nil), lacks write 1", "3, sees a later write"})
  void readSeesOnlyTheWriteBeforeIt(String reply, String mistake) {
    OrderCheck order = new OrderCheck(true, true);
    Use write = use(Kind.WRITE, "k", 0, 9, "OK");
    order.pipeline.addAll(List.of(write, use(Kind.READ, "k", 0, 9, reply), write));
    assertThatThrownBy(order::check).hasMessageContaining(mistake);
  }
}
