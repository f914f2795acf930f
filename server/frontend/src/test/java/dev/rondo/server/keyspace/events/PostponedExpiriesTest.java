package dev.rondo.server.keyspace.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PostponedExpiriesTest {
  private static final long END = 5000;
  private static final Key KEY = new Key(0, new byte[] {1});

  private final List<Key> published = new ArrayList<>();
  private long nowMillis = END + 1;
  private long certainMillis = END - 1000;
  private @Nullable Entry row;
  private final PostponedExpiries expiries =
      new PostponedExpiries(
          () -> certainMillis,
          (_, done) -> done.success(row),
          () -> Instant.ofEpochMilli(nowMillis),
          2000);

  private static Entry session(long createdMillis, long endMillis) {
    return new Entry(
        DataType.STRING,
        RowVersion.EMPTY.increment(1),
        endMillis,
        1,
        createdMillis,
        SingleElement.of(new Dot(1, 1, 1), new byte[1]));
  }

  private List<Key> afterTick() {
    expiries.tick((key, _) -> published.add(key));
    return published;
  }

  @BeforeEach
  void expireInDoubt() {
    assertThat(expiries.postpones(KEY, session(1, END))).isTrue();
    assertThat(afterTick()).isEmpty();
  }

  @Test
  void renewedKeyIsNotAnnounced() {
    row = session(1, 2 * END);
    certainMillis = nowMillis;
    assertThat(afterTick()).isEmpty();
  }

  @Test
  void keyThatWasCreatedAgainIsAnnouncedOnce() {
    row = session(END + 1, 2 * END);
    certainMillis = nowMillis;
    afterTick();
    assertThat(afterTick()).containsExactly(KEY);
  }

  @Test
  void doubtEndsAtTheTimeLimit() {
    nowMillis += PostponedExpiries.MAX_MILLIS;
    assertThat(afterTick()).containsExactly(KEY);
  }

  @Test
  void eventsBeyondTheMemoryLimitAreLeftToTheCaller() {
    long postponed =
        IntStream.range(0, 100).filter(_ -> expiries.postpones(KEY, session(1, END))).count();
    certainMillis = nowMillis;

    assertThat(postponed).isBetween(1L, 20L);
    assertThat(afterTick()).hasSize((int) postponed + 1);
  }

  @Test
  void keyThatWasRenewedAndDeletedIsNotAnnounced() {
    row = session(1, 2 * END).asTombstone();
    certainMillis = nowMillis;

    assertThat(afterTick()).isEmpty();
  }
}
