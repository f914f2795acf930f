package dev.rondo.cluster.request.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.WriteIntent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SavedTransactionsTest {
  private static final long LEASE = LeaseActors.ofCluster(1);
  private static final RowVersion CLOCK = RowVersion.EMPTY.advance(LEASE, 10);
  private static final WriteIntent INTENT = WriteIntent.of(15, 1, 7);
  private static final long NOW_MILLIS = 1000;
  private static final Key KEY = new Key(0, bytes("k"));

  /** It has expired since the transaction ran. */
  private static final Entry SET =
      new Entry(
          DataType.SET,
          CLOCK,
          NOW_MILLIS + 1,
          10,
          MapElements.of(new ElementEdits().add(bytes("a")), new Dot(LEASE, 10, 10)));

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static Entry withIntent(Entry row, WriteIntent intent) {
    return row.with(
        row.version()
            .withIntent(LEASE, 20, intent, region -> region == LeaseActors.regionOf(LEASE)));
  }

  private static SavedTransactions committed(Change.Effect... effects) {
    UsedKey used = new UsedKey(KEY, CLOCK.changes(), Entry.NO_EXPIRY, List.of(effects));
    ElementEdits fields = new ElementEdits();
    TransactionTable.enter(
        INTENT, new TransactionRecord(NOW_MILLIS, List.of(used)).encode(), fields);
    Entry table =
        new Entry(
            DataType.HASH,
            CLOCK,
            Entry.NO_EXPIRY,
            0,
            MapElements.of(fields, new Dot(LEASE, 10, 10)));
    return new SavedTransactions(
        key -> key.equals(TransactionTable.keyOf(7, 0)) ? Optional.of(table) : Optional.empty());
  }

  @Test
  void theSourceOfARenameIsDeletedAndItsTargetIsCreated() {
    assertThat(committed(new Change.Delete()).finished(KEY, withIntent(SET, INTENT)).isTombstone())
        .isTrue();

    Entry absent = new Entry(DataType.STRING, CLOCK, Entry.NO_EXPIRY, 0, Elements.NONE);
    Entry created =
        committed(new Change.PutString(bytes("v"), 5000)).finished(KEY, withIntent(absent, INTENT));
    assertThat(created.stringValue()).isEqualTo(bytes("v"));
    assertThat(created.expireAtMillis()).isEqualTo(5000);
  }

  @Test
  void effectsApplyInOrderAtTheTimeOfTheTransaction() {
    Entry row =
        committed(
                new Change.Edit(DataType.SET, new ElementEdits().add(bytes("b"))),
                new Change.Expire(Entry.NO_EXPIRY))
            .finished(KEY, withIntent(SET, INTENT));
    assertThat(((MapElements) row.elements()).size()).isEqualTo(2);
    assertThat(row.expireAtMillis()).isEqualTo(Entry.NO_EXPIRY);
  }

  @Test
  void aRowStaysIfItsIntentHasEndedOrWasNotCommitted() {
    SavedTransactions transactions = committed(new Change.Delete());
    for (Entry row :
        List.of(
            SET,
            withIntent(SET, WriteIntent.of(16, 1, 7)),
            withIntent(SET, WriteIntent.of(15, 1, 8)))) {
      assertThat(transactions.finished(KEY, row)).isSameAs(row);
    }
  }
}
