package dev.rondo.server.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.ListPositions;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SavedPartsTest {

  private static Entry pushedBy(int actor) {
    ElementEdits push = new ElementEdits().put(ListPositions.first(), new byte[] {(byte) actor});
    return new Entry(
        DataType.LIST,
        RowVersion.EMPTY.advance(actor, 1),
        Entry.NO_EXPIRY,
        0,
        MapElements.of(push, new Dot(actor, 1, actor)));
  }

  @Test
  void concurrentPushesAreRestoredInTheirOrder() {
    Entry saved = pushedBy(1).merge(pushedBy(2));

    MapElements items =
        (MapElements) Objects.requireNonNull(new SavedParts(saved).next(0)).elements();

    assertThat(SavedParts.isFor(saved)).isTrue();
    assertThat(IntStream.range(0, items.size()).map(i -> items.value(i)[0])).containsExactly(1, 2);
  }
}
