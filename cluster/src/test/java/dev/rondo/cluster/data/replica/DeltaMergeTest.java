package dev.rondo.cluster.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.engine.OnLoss;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.version.HybridClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of a session's fields on its coordinator and on a replica, with real stores. */
class DeltaMergeTest {
  private static final Key KEY = new Key(0, bytes("session"));

  @TempDir Path directory;
  private final List<DiskStore> stores = new ArrayList<>();

  @AfterEach
  void close() {
    stores.forEach(DiskStore::close);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private Replica open(String name) {
    InstantSource clock = InstantSource.system();
    StoreSettings settings =
        new StoreSettings(
            directory.resolve(name), 16, StoreSettings.Fsync.NO, 1 << 24, 1 << 24, 0, 1);
    DiskStore store =
        DiskStore.open(
            settings, clock, new Random(name.hashCode()), ExpiryRules.NONE, OnLoss.REFUSE);
    stores.add(store);
    return new Replica(
        store, clock, new HybridClock(clock), Deletions.KEEP_TOMBSTONE, ClockPruning.DEFAULT);
  }

  /** Opens the files that a crash of a node would leave now. */
  private Replica afterCrash(Replica replica, String name) throws IOException {
    CompletableFuture<Boolean> committed = new CompletableFuture<>();
    if (replica.store().commit(failure -> committed.complete(failure == null))
        == Store.Commit.PENDING) {
      assertThat(committed.join()).isTrue();
    }
    Path from = directory.resolve(name);
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve("crashed").resolve(from.relativize(file)));
      }
    }
    return open("crashed");
  }

  private static <T extends @Nullable Object> T await(Consumer<Completion<T>> work) {
    CompletableFuture<T> done = new CompletableFuture<>();
    work.accept(Completions.of(done::complete, done::completeExceptionally));
    return done.orTimeout(60, TimeUnit.SECONDS).join();
  }

  private static RowWrite<Boolean> set(Replica replica, String field, String value) {
    Update<Boolean> update =
        Update.ofFields(
            List.of(bytes(field)),
            (_, _) ->
                Change.edit(
                    true,
                    DataType.HASH,
                    new ElementEdits().put(bytes(field), HashFields.encode(bytes(value)))));
    return await(done -> replica.writes().apply(KEY, update, WritePermit.WITHOUT_LEASE, done));
  }

  private static Entry read(Replica replica) {
    return Objects.requireNonNull(
        DeltaMergeTest.<@Nullable Entry>await(done -> replica.store().read(KEY, true, done)));
  }

  private static void merge(Replica replica, RowWrite<Boolean> write) {
    EntryDelta delta = Objects.requireNonNull(write.delta());
    assertThat(DeltaMergeTest.<Boolean>await(done -> replica.merges().merge(KEY, delta, done)))
        .isTrue();
  }

  private static byte[] encoded(Entry entry) {
    return EntryCodec.encode(StoredRow.of(entry));
  }

  private static void createSession(Replica coordinator, Replica other) {
    var _ = set(coordinator, "data", "x".repeat(2000));
    var _ = set(coordinator, "user", "ada");
    var _ = set(coordinator, "seen", "0");
    var _ =
        DeltaMergeTest.<Boolean>await(
            done -> other.merges().merge(KEY, read(coordinator), UnaryOperator.identity(), done));
  }

  @Test
  void fieldThatChangesAgainIsWrittenWithoutTheBody() throws IOException {
    Replica coordinator = open("a");
    Replica other = open("b");
    createSession(coordinator, other);

    for (int i = 1; i <= 3; i++) {
      RowWrite<Boolean> write = set(coordinator, "seen", "9".repeat(i));
      assertThat(Objects.requireNonNull(write.written()).isLoaded()).isFalse();
      merge(other, write);
    }

    assertThat(encoded(read(afterCrash(other, "b")))).isEqualTo(encoded(read(coordinator)));
  }

  /** The received delta does not fit the replica's version exactly, which a replay demands. */
  @Test
  void replicaWithAConcurrentWriteLogsTheResultOfItsMerge() throws IOException {
    Replica coordinator = open("a");
    Replica other = open("b");
    createSession(coordinator, other);
    var _ = set(other, "seen", "here");
    Entry own = read(other);

    merge(other, set(coordinator, "seen", "there"));

    assertThat(encoded(read(afterCrash(other, "b"))))
        .isEqualTo(encoded(own.merge(read(coordinator))));
  }
}
