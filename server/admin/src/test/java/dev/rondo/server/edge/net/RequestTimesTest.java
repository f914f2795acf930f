package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.metrics.SlowLog;
import dev.rondo.server.admin.status.CommandMetrics;
import dev.rondo.server.config.Config;
import dev.rondo.storage.Stage;
import dev.rondo.storage.store.Store;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The slow log has the time from a request's arrival to its reply. */
final class RequestTimesTest {
  private final CommandMetrics metrics =
      CommandMetrics.of(Config.defaults(), InstantSource.fixed(Instant.EPOCH), () -> 0);
  @AutoClose private final NetFixture net = new NetFixture(metrics);
  private final NetFixture.Client client = net.connect();

  /** For each entry, the oldest first, the milliseconds of its stages. */
  private List<Map<String, Long>> logged() {
    return metrics.slowLog().latest(-1).reversed().stream().map(RequestTimesTest::stages).toList();
  }

  private static Map<String, Long> stages(SlowLog.Entry entry) {
    assertThat(entry.stageMicros().values().stream().mapToLong(each -> each).sum())
        .isEqualTo(entry.durationMicros());
    return entry.stageMicros().entrySet().stream()
        .filter(each -> each.getValue() > 0)
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue() / 1000));
  }

  @Test
  void eachStageHasItsTime() {
    metrics.latency().setThresholdMillis(100);
    client.send("WRITE k");
    var done = net.unanswered.remove().<String>answering((text, out) -> out.simple(text));
    net.nowMillis += 1;
    done.enters(Stage.LEASE);
    net.nowMillis += 500;
    done.enters(Stage.REPLICAS);
    net.nowMillis += 20;
    done.success("OK");
    net.endIteration();
    assertThat(logged()).containsExactly(Map.of("execution", 1L, "lease", 500L, "replicas", 20L));
    assertThat(metrics.latency().histories())
        .map(each -> each.event())
        .containsExactly("command", "wait-lease");
  }

  @Test
  void theWaitForTheCommitCounts() {
    net.store.outcome = Store.Commit.PENDING;
    client.send("WRITE k");
    net.answerNext();
    net.endIteration();
    assertThat(logged()).isEmpty();
    net.nowMillis += 80;
    net.decideOldest(null);
    assertThat(logged()).containsExactly(Map.of("disk", 80L));
  }

  @Test
  void queuedRequestsDoNotDisplaceTheirCause() {
    client.sendRaw("ADMIN slow\r\n" + "NOW x\r\n".repeat(200));
    net.nowMillis += 50;
    net.answerNext();
    net.endIteration();
    assertThat(client.received()).endsWith(NetFixture.bulk("x").repeat(200));
    assertThat(logged()).containsExactly(Map.of("execution", 50L), Map.of("queue", 50L));
  }

  @Test
  void aWaitOnPurposeDoesNotCountForTheRequestsBehindIt() {
    client.send("POP k", "NOW x");
    net.unanswered.element().waitsOnPurpose();
    net.nowMillis += 5000;
    net.answerNext();
    net.endIteration();
    assertThat(client.received()).isEqualTo(NetFixture.bulk("k") + NetFixture.bulk("x"));
    assertThat(logged()).isEmpty();
  }

  @Test
  void refusedRequestsAreNotLogged() {
    metrics.slowLog().setThresholdMicros(0);
    client.send("UNKNOWN secret", "NOW", "AT ALL NOW", "AT ALL NOW x");
    net.endIteration();
    assertThat(logged()).hasSize(1);
  }
}
