package dev.rondo.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.acl.AccessLog.Context;
import dev.rondo.server.acl.AccessLog.Entry;
import dev.rondo.server.acl.AccessLog.Reason;
import dev.rondo.server.acl.AccessLog.Refusal;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class AccessLogTest {
  private long now = 1000;
  private int maxLength = 3;
  private final AccessLog log = new AccessLog(() -> Instant.ofEpochMilli(now), () -> maxLength);

  private static Refusal ofKey(String key, String client) {
    return new Refusal(Reason.KEY, Context.TOPLEVEL, key, "bob", client);
  }

  @Test
  void countsEqualRefusalsOfAMinuteTogether() {
    log.add(ofKey("a", "first"));
    log.add(ofKey("b", "second"));
    now += 60_000;
    log.add(ofKey("a", "third"));

    assertThat(log.latest(10))
        .containsExactly(
            new Entry(0, 2, ofKey("a", "third"), 1000, 61_000),
            new Entry(1, 1, ofKey("b", "second"), 1000, 1000));

    now += 60_001;
    log.add(ofKey("a", "fourth"));

    assertThat(log.latest(1))
        .containsExactly(new Entry(2, 1, ofKey("a", "fourth"), 121_001, 121_001));
  }

  @Test
  void keepsSoManyEntriesAsTheSettingSays() {
    for (int i = 0; i < 5; i++) {
      log.add(ofKey("k" + i, ""));
    }

    assertThat(log.latest(10)).extracting(Entry::id).containsExactly(4L, 3L, 2L);
    assertThat(log.latest(-1)).isEmpty();

    maxLength = 0;
    log.add(ofKey("last", ""));

    assertThat(log.latest(10)).isEmpty();
  }
}
