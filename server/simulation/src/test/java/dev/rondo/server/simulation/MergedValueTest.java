package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A is cut off from 0 to 2,500 ms. Each request takes a millisecond. */
final class MergedValueTest {
  private static final FaultSchedule CUT = FaultSchedule.of(Fault.PARTITION.of("A"));

  private static Exchange request(long millis, char node, String line, String reply) {
    Exchange request = new Exchange("" + node, Level.Named.ONE, line, millis * 1_000_000);
    request.end(
        new Answer(reply.equals("TIMEOUT") ? Answer.Outcome.UNKNOWN : Answer.Outcome.DONE, reply),
        request.beganNanos + 1_000_000);
    return request;
  }

  private static @Nullable String mistake(String read, String reply, Exchange... writes) {
    Transcript transcript =
        new Transcript(new ClientScript(0, Subject.SET, "", List.of()), CUT, "{k}");
    transcript.requests.addAll(List.of(writes));
    transcript.requests.add(request(9000, 'B', read, reply));
    return MergedValue.mistakeIn(transcript);
  }

  @Test
  void needsTheAcknowledgedWritesOfBothSides() {
    Exchange x = request(10, 'A', "HSET @ x 1", "1");
    Exchange y = request(20, 'B', "HSET @ y 2", "1");
    Exchange failed = request(30, 'A', "HSET @ z 3", "TIMEOUT");
    assertThat(mistake("HGETALL @", "x, 1, y, 2", x, y, failed)).isNull();
    assertThat(mistake("HGETALL @", "x, 1, y, 2, z, 3", x, y, failed)).isNull();
    assertThat(mistake("HGETALL @", "y, 2", x, y, failed)).contains("misses A: AT ONE HSET @ x");
    assertThat(mistake("HGETALL @", "x, 1, y, 2, z, 3", x, y)).contains("no client has written");
  }

  @Test
  void removalCountsOnlyIfItMayHaveSeenTheWrite() {
    Exchange add = request(100, 'A', "SADD @ a", "1");
    assertThat(mistake("SMEMBERS @", "", add, request(200, 'A', "SREM @ a", "1"))).isNull();
    assertThat(mistake("SMEMBERS @", "", add, request(3000, 'B', "DEL @", "1"))).isNull();
    assertThat(mistake("SMEMBERS @", "", add, request(200, 'B', "DEL @", "1"))).isNotNull();
    assertThat(mistake("SMEMBERS @", "", add, request(50, 'A', "SREM @ a", "1"))).isNotNull();
    assertThat(mistake("SMEMBERS @", "", add, request(200, 'A', "SREM @ b", "1"))).isNotNull();
  }

  @Test
  void laterOfTwoValuesWins() {
    Exchange first = request(10, 'B', "SET @ 1", "OK");
    Exchange second = request(20, 'A', "SET @ 2", "OK");
    assertThat(mistake("GET @", "2", first, second)).isNull();
    assertThat(mistake("GET @", "1", first, second)).isNotNull();
  }
}
