package dev.rondo.cluster.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.engine.OnLoss;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.version.HybridClock;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a coordinator gets of a write to a large collection, for the other replicas. */
final class VersionWriterTest {
  private static final Key KEY = new Key(0, new byte[] {'k'});

  private static RowWrite<Boolean> edit(
      Replica replica, int from, int to, BiConsumer<ElementEdits, byte[]> edit) throws Exception {
    ElementEdits edits = new ElementEdits();
    for (int i = from; i < to; i++) {
      edit.accept(edits, ByteBuffer.allocate(Integer.BYTES).putInt(i).array());
    }
    CompletableFuture<RowWrite<Boolean>> done = new CompletableFuture<>();
    replica
        .writes()
        .apply(
            KEY,
            (_, _) -> Change.edit(true, DataType.SET, edits),
            WritePermit.WITHOUT_LEASE,
            Completions.of(done::complete, done::completeExceptionally));
    return done.get(60, TimeUnit.SECONDS);
  }

  private static Replica replicaOn(DiskStore store) {
    InstantSource clock = InstantSource.system();
    return new Replica(
        store, clock, new HybridClock(clock), Deletions.KEEP_TOMBSTONE, ClockPruning.DEFAULT);
  }

  private static DiskStore open(Path directory) {
    StoreSettings settings =
        new StoreSettings(directory, 1, StoreSettings.Fsync.NO, 1 << 24, 1 << 24, 0, 1);
    return DiskStore.open(
        settings, InstantSource.system(), new Random(1), ExpiryRules.NONE, OnLoss.REFUSE);
  }

  /** The next write may free the pages while this one is encoded. */
  @Test
  void entryWithoutADeltaNeedsNoPagesAfterItsLock(@TempDir Path directory) throws Exception {
    try (DiskStore store = open(directory)) {
      edit(replicaOn(store), 0, 20_000, ElementEdits::add);
    }
    try (DiskStore store = open(directory)) {
      RowWrite<Boolean> removal = edit(replicaOn(store), 0, 10_000, ElementEdits::remove);

      Entry written = Objects.requireNonNull(removal.written());
      assertThat(removal.delta()).isNull();
      assertThat(written.isTemporary()).isFalse();
      assertThat(((MapElements) written.elements()).size()).isEqualTo(10_000);
    }
  }
}
