package dev.rondo.cluster.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RecentDeltasTest {
  private static final Key KEY = new Key(0, new byte[] {'q'});
  private static final int ITEM_BYTES = 1000;

  private static byte[] position(int item) {
    return ByteBuffer.allocate(4).putInt(item).array();
  }

  /** A list of 1,000 items, and its versions after further pushes. */
  private static List<Entry> versions(int pushes) {
    ElementEdits first = new ElementEdits();
    for (int item = 0; item < 1000; item++) {
      first.put(position(item), new byte[ITEM_BYTES]);
    }
    MapElements list = (MapElements) MapElements.of(first, new Dot(1, 1, 1));
    List<Entry> versions = new ArrayList<>();
    for (int write = 1; write <= pushes + 1; write++) {
      RowVersion clock = RowVersion.EMPTY.advance(1, write);
      versions.add(new Entry(DataType.LIST, clock, Entry.NO_EXPIRY, 0, list));
      ElementEdits push = new ElementEdits().put(position(1000 + write), new byte[ITEM_BYTES]);
      list = (MapElements) list.edit(push, new Dot(1, write + 1, write + 1));
    }
    return versions;
  }

  private static void record(RecentDeltas recent, List<Entry> versions) {
    for (int i = 1; i < versions.size(); i++) {
      EntryDelta delta = EntryDelta.between(versions.get(i - 1), versions.get(i));
      recent.add(KEY, Objects.requireNonNull(delta), versions.get(i).elements().weightBytes());
    }
  }

  @Test
  void joinsWhatACopyHasMissed() {
    RecentDeltas recent = new RecentDeltas(1 << 20);
    List<Entry> versions = versions(20);
    record(recent, versions);
    Entry behind = versions.get(12);
    Entry present = versions.get(20);
    EntryDelta missed =
        Objects.requireNonNull(recent.since(KEY, behind.version(), present.version()));
    assertThat(EntryDeltaCodec.sizeOf(missed)).isLessThan(8 * (ITEM_BYTES + 100));
    Entry repaired = missed.mergeInto(behind);
    assertThat(repaired.version()).isEqualTo(present.version());
    assertThat(((MapElements) repaired.elements()).size()).isEqualTo(1020);
  }

  @Test
  void forgetsTheOldestChanges() {
    RecentDeltas recent = new RecentDeltas(10 * ITEM_BYTES);
    List<Entry> versions = versions(20);
    record(recent, versions);
    RowVersion present = versions.get(20).version();
    assertThat(recent.since(KEY, versions.get(18).version(), present)).isNotNull();
    assertThat(recent.since(KEY, versions.get(2).version(), present)).isNull();
  }

  @Test
  void changesBeforeTheTailComeOnlyInParts() {
    RecentDeltas recent = new RecentDeltas(1 << 20);
    List<Entry> versions = versions(600);
    record(recent, versions.subList(1, 601));
    RowVersion present = versions.get(600).version();
    assertThat(recent.isFarBehind(KEY, versions.get(550).version())).isFalse();
    assertThat(recent.isFarBehind(KEY, versions.get(1).version())).isTrue();
    assertThat(recent.since(KEY, versions.get(1).version(), present)).isNull();
    assertThat(recent.partsSince(KEY, versions.get(1).version(), present)).hasSize(2);
    assertThat(recent.partsSince(KEY, versions.get(0).version(), present)).isEmpty();
  }
}
