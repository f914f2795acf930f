package dev.rondo.cluster.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.storage.Completion;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A transaction that changes one key many times, as the other replicas get it. */
@Tag("heavy")
class TransactionDeltaTest {
  private static final Key KEY = new Key(0, new byte[] {'k'});

  private static AppliedTransaction<Boolean> add(Replica replica, int from, int to)
      throws Exception {
    CompletableFuture<AppliedTransaction<Boolean>> done = new CompletableFuture<>();
    replica
        .writes()
        .applyAll(
            List.of(KEY),
            view -> {
              for (int i = from; i < to; i++) {
                byte[] member = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
                view.update(
                    KEY, (_, _) -> Change.edit(true, DataType.SET, new ElementEdits().add(member)));
              }
              return true;
            },
            WritePermit.WITHOUT_LEASE,
            new Completion<>() {
              @Override
              public void success(AppliedTransaction<Boolean> applied) {
                done.complete(applied);
              }

              @Override
              public void failure(Throwable cause) {
                done.completeExceptionally(cause);
              }
            });
    return done.get(60, TimeUnit.SECONDS);
  }

  /** Would take minutes if each change copied those before it. */
  @Test
  void manyChangesOfAKeyAreOneDelta() throws Exception {
    InstantSource clock = InstantSource.system();
    try (DiskStore store = HeapStores.open(1 << 24, clock, 1)) {
      Replica replica =
          new Replica(
              store, clock, new HybridClock(clock), Deletions.KEEP_TOMBSTONE, ClockPruning.DEFAULT);
      add(replica, 0, 50_000);
      EntryDelta delta = Objects.requireNonNull(add(replica, 50_000, 70_000).deltas().get(KEY));
      assertThat(delta.changed()).hasSize(20_000);
    }
  }
}
