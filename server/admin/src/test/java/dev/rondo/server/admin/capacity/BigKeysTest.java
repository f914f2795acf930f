package dev.rondo.server.admin.capacity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BigKeysTest {
  private static final int LARGE = (int) BigKeys.MIN_BYTES;
  private static final RowVersion CLOCK = RowVersion.EMPTY.increment(1);
  private static final Dot DOT = new Dot(1, 1, 1);

  private final BigKeys keys = new BigKeys();

  private static Key key(String name) {
    return new Key(0, name.getBytes(UTF_8));
  }

  private static Entry string(int bytes) {
    return new Entry(
        DataType.STRING, CLOCK, Entry.NO_EXPIRY, 0, SingleElement.of(DOT, new byte[bytes]));
  }

  @Test
  void remembersLargeValuesTheLargestFirst() {
    keys.put(key("small"), string(100));
    keys.put(key("large"), string(LARGE));
    keys.put(key("larger"), string(2 * LARGE));
    ElementEdits members = new ElementEdits();
    for (int i = 0; i < 100; i++) {
      byte[] member = new byte[LARGE / 10];
      member[0] = (byte) i;
      members.put(member, new byte[0]);
    }
    keys.put(
        key("set"),
        new Entry(DataType.SET, CLOCK, Entry.NO_EXPIRY, 0, MapElements.of(members, DOT)));
    assertThat(keys.largest(10))
        .extracting(BigKeys.BigKey::key)
        .containsExactly(key("set"), key("larger"), key("large"));
    assertThat(keys.largest(1).get(0).elements()).isEqualTo(100);
    assertThat(keys.largest(1).get(0).type()).isEqualTo(DataType.SET);
    assertThat(keys.largest(2).get(1).bytes()).isBetween(2L * LARGE, 2L * LARGE + 1000);
  }

  @Test
  void wantsOnlyLargeValuesAndTheKeysOnItsList() {
    keys.put(key("listed"), string(LARGE));

    assertThat(keys.wants(key("other"), string(100))).isFalse();
    assertThat(keys.wants(key("other"), null)).isFalse();
    assertThat(keys.wants(key("other"), string(LARGE))).isTrue();
    assertThat(keys.wants(key("listed"), string(100))).isTrue();
    assertThat(keys.wants(key("listed"), null)).isTrue();
  }

  @Test
  void forgetsWhatBecameSmallOrWasRemoved() {
    for (String name : new String[] {"shrinks", "goes", "expires", "stays"}) {
      keys.put(key(name), string(LARGE));
    }
    keys.put(key("shrinks"), string(1));
    keys.removed(key("goes"));
    keys.put(key("expires"), string(LARGE).unloaded());
    assertThat(keys.largest(10))
        .extracting(BigKeys.BigKey::key)
        .containsExactlyInAnyOrder(key("expires"), key("stays"));
    keys.flushed();
    assertThat(keys.largest(10)).isEmpty();
  }

  @Test
  void isBounded() {
    for (int i = 0; i < 10 * BigKeys.MAX_KEYS; i++) {
      keys.put(key("k" + i), string(LARGE + i % 100));
      assertThat(keys.largest(10_000)).hasSizeLessThanOrEqualTo(BigKeys.MAX_KEYS);
    }
    keys.put(key("largest"), string(2 * LARGE));
    assertThat(keys.largest(1).getFirst().key()).isEqualTo(key("largest"));
  }

  @Test
  void searchRemovesKeysThatItDidNotFindOrWhoseSlotsHaveMovedAway() {
    List.of("found", "missing", "ofReplica", "moved")
        .forEach(name -> keys.put(key(name), string(LARGE)));
    BigKeys.Search search = keys.search();
    keys.put(key("written"), string(LARGE));
    search.found(key("found"), string(LARGE).unloaded());

    search.end(
        slotsOf("found", "missing", "written"),
        slotsOf("found", "missing", "written", "ofReplica"));

    assertThat(keys.largest(10))
        .extracting(BigKeys.BigKey::key)
        .containsExactlyInAnyOrder(key("found"), key("written"), key("ofReplica"));
  }

  @Test
  void searchFromBeforeAFlushAddsNothing() {
    BigKeys.Search search = keys.search();
    keys.flushed();

    search.found(key("flushed"), string(LARGE));

    assertThat(keys.largest(10)).isEmpty();
  }

  @Test
  void keysFromBeforeAFlushAreCheckedFirstUntilASearchHasEnded() {
    keys.put(key("large"), string(LARGE));
    keys.flushed();
    keys.flushed();

    BigKeys.Search search = keys.search();
    assertThat(search.doubtful()).containsExactly(key("large"));

    search.end(slotsOf(), slotsOf());
    assertThat(keys.search().doubtful()).isEmpty();
  }

  private static BitSet slotsOf(String... names) {
    BitSet slots = new BitSet();
    List.of(names).forEach(name -> slots.set(key(name).slot()));
    return slots;
  }
}
