package dev.rondo.server.tools.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.backup.OwnedSlots;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.storage.Completion;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.engine.OnLoss;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore merges the keys of several nodes' checkpoints. */
final class RestoreTest {
  private static final long A = 1;
  private static final long B = 2;

  private final SettableClock clock = new SettableClock();
  private final Map<Integer, Map<String, Entry>> restored = new TreeMap<>();
  @TempDir private Path directory;
  private int nodes;

  private interface Filling {
    void fill(Node node);
  }

  /** One node's store. */
  private record Node(DiskStore store) {
    void put(int database, String key, Entry entry) {
      mutate(new Key(database, key.getBytes(UTF_8)), entry);
    }

    private void mutate(Key key, Entry entry) {
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      store.mutate(key, _ -> Mutation.Outcome.put(true, entry), completing(done));
      done.join();
    }

    void flush(int database, long upTo) {
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      store.transactExclusively(
          rows -> {
            rows.flush(database, upTo);
            return true;
          },
          completing(done));
      done.join();
    }
  }

  private static Completion<Boolean> completing(CompletableFuture<Boolean> done) {
    return new Completion<>() {
      @Override
      public void success(Boolean value) {
        done.complete(value);
      }

      @Override
      public void failure(Throwable cause) {
        done.completeExceptionally(cause);
      }
    };
  }

  private Path checkpoint(Filling filling) {
    return checkpoint(OwnedSlots.all(), filling);
  }

  private Path checkpoint(BitSet owned, Filling filling) {
    Path data = directory.resolve("node" + nodes);
    Path copy = directory.resolve("copy" + nodes++);
    StoreSettings settings =
        new StoreSettings(data, 16, StoreSettings.Fsync.NO, 1 << 20, 8 << 20, 0, 1);
    try (DiskStore store =
        DiskStore.open(settings, clock, new Random(nodes), ExpiryRules.NONE, OnLoss.REFUSE)) {
      store.pauseExpiry(true);
      filling.fill(new Node(store));
      OwnedSlots.addedTo(store::checkpoint, () -> owned).accept(copy);
    }
    return copy;
  }

  private Restore.Outcome restore(Path... checkpoints) throws IOException {
    Path logs = Files.createDirectories(directory.resolve("logs"));
    try (SavedKeys keys = SavedKeys.open(List.of(checkpoints), logs)) {
      RestoreTarget target =
          new RestoreTarget.None() {
            @Override
            public void put(Key key, byte[] row) {
              restored
                  .computeIfAbsent(key.database(), _ -> new TreeMap<>())
                  .put(
                      new String(key.bytes(), UTF_8),
                      EntryCodec.decode(ByteCursor.wrap(row)).entry());
            }

            @Override
            public long drain() {
              return restored.values().stream().mapToLong(Map::size).sum();
            }
          };
      return new Restore(
              target, new Restore.Scope(Optional::of, null), clock, _ -> {}, (_, _, _) -> {})
          .run(keys);
    }
  }

  private Map<String, Entry> restoredIn(int database) {
    return restored.getOrDefault(database, Map.of());
  }

  private String text(int database, String key) {
    Entry entry = restoredIn(database).get(key);
    return entry == null ? "absent" : new String(entry.stringValue(), UTF_8);
  }

  private static RowVersion seen(long actor, long counter) {
    return RowVersion.EMPTY.advance(actor, counter);
  }

  private static Entry string(RowVersion clock, long actor, long time, String value) {
    Dot dot = new Dot(actor, clock.clock().counterOf(actor), time);
    return new Entry(
        DataType.STRING, clock, Entry.NO_EXPIRY, 0, SingleElement.of(dot, value.getBytes(UTF_8)));
  }

  private static Entry tombstone(RowVersion clock) {
    return new Entry(DataType.STRING, clock, Entry.NO_EXPIRY, 0, Elements.NONE);
  }

  private static Entry set(RowVersion clock, long actor, long time, String... members) {
    ElementEdits edits = new ElementEdits();
    for (String member : members) {
      edits.put(member.getBytes(UTF_8), new byte[0]);
    }
    Dot dot = new Dot(actor, clock.clock().counterOf(actor), time);
    return new Entry(DataType.SET, clock, Entry.NO_EXPIRY, 0, MapElements.of(edits, dot));
  }

  /** The key "a" is in slot 15495, and "k596" in slot 0. */
  @Test
  void rowsOfSlotsThatTheNodeDidNotOwnAreOmitted() throws Exception {
    Filling both =
        node -> {
          node.put(0, "a", string(seen(A, 1), A, 1, "stale"));
          node.put(0, "k596", string(seen(A, 1), A, 1, "owned"));
        };
    Path part = checkpoint(BitSet.valueOf(new long[] {0x201}), both);

    restore(part);

    assertThat(part.resolve(OwnedSlots.FILE)).hasBinaryContent(new byte[] {1, 0x01, 0x02});
    assertThat(restoredIn(0)).containsOnlyKeys("k596");
  }

  @Test
  void theLaterVersionWinsWhicheverNodeHasIt() throws Exception {
    Path one =
        checkpoint(node -> {
          node.put(0, "both", string(seen(A, 1), A, 10, "old"));
          node.put(0, "mine", string(seen(A, 2), A, 10, "only here"));
          node.put(3, "both", string(seen(A, 3), A, 10, "new in 3"));
        });
    Path other =
        checkpoint(node -> {
          node.put(0, "both", string(seen(A, 1).advance(B, 1), B, 20, "new"));
          node.put(0, "theirs", string(seen(B, 2), B, 10, "only there"));
          node.put(3, "both", string(seen(A, 2), A, 9, "old in 3"));
        });
    Restore.Outcome outcome = restore(one, other);
    assertThat(text(0, "both")).isEqualTo("new");
    assertThat(text(0, "mine")).isEqualTo("only here");
    assertThat(text(0, "theirs")).isEqualTo("only there");
    assertThat(text(3, "both")).isEqualTo("new in 3");
    assertThat(outcome.keys()).isEqualTo(4);
    assertThat(outcome.written()).isEqualTo(4);
  }

  @Test
  void concurrentCollectionsAreMergedElementByElement() throws Exception {
    Path one = checkpoint(node -> node.put(0, "s", set(seen(A, 1), A, 10, "x", "y")));
    Path other = checkpoint(node -> node.put(0, "s", set(seen(B, 1), B, 20, "y", "z")));
    restore(one, other);
    MapElements merged = (MapElements) Objects.requireNonNull(restoredIn(0).get("s")).elements();
    assertThat(merged.size()).isEqualTo(3);
  }

  @Test
  void concurrentLargeCollectionsStayOnTheDisk() throws Exception {
    Entry common =
        set(
            seen(A, 1),
            A,
            10,
            IntStream.range(0, 10_000).mapToObj(i -> "m" + i).toArray(String[]::new));
    Path one = checkpoint(node -> node.put(0, "s", replacing(common, A, "m1", "mine")));
    Path other = checkpoint(node -> node.put(0, "s", replacing(common, B, "m2", "theirs")));

    try (SavedKeys keys = SavedKeys.open(List.of(one, other), directory)) {
      Elements merged = keys.next().orElseThrow().getValue().elements();
      assertThat(merged.memoryBytes()).isLessThan(merged.weightBytes() / 10);
    }
    restore(one, other);

    MapElements members = (MapElements) Objects.requireNonNull(restoredIn(0).get("s")).elements();
    assertThat(members.size()).isEqualTo(10_000);
    assertThat(List.of("m0", "m1", "m2", "mine", "theirs"))
        .filteredOn(member -> members.contains(member.getBytes(UTF_8)))
        .containsExactly("m0", "mine", "theirs");
  }

  private static Entry replacing(Entry set, long actor, String removed, String added) {
    ElementEdits edits =
        new ElementEdits().remove(removed.getBytes(UTF_8)).put(added.getBytes(UTF_8), new byte[0]);
    Elements members = ((MapElements) set.elements()).edit(edits, new Dot(actor, 2, 20));
    return new Entry(DataType.SET, set.version().advance(actor, 2), Entry.NO_EXPIRY, 0, members);
  }

  @Test
  void theDeadAreLeftOut() throws Exception {
    long now = clock.millis();
    Entry expired =
        new Entry(
            DataType.STRING,
            seen(A, 4),
            now - 1,
            10,
            SingleElement.of(new Dot(A, 4, 10), new byte[] {1}));
    Path one =
        checkpoint(node -> {
          node.put(0, "deleted later", string(seen(A, 1), A, 10, "old"));
          node.put(0, "deleted", tombstone(seen(A, 2)));
          node.put(0, "expired", expired);
          node.put(0, "written again", tombstone(seen(A, 5)));
        });
    Path other =
        checkpoint(node -> {
          node.put(0, "deleted later", tombstone(seen(A, 1).advance(B, 1)));
          node.put(0, "written again", string(seen(A, 6), A, 30, "alive"));
        });
    Restore.Outcome outcome = restore(one, other);
    assertThat(restoredIn(0)).containsOnlyKeys("written again");
    assertThat(outcome.dead()).isEqualTo(3);
  }

  @Test
  void flushKnownToOneNodeIsKept() throws Exception {
    Path behind =
        checkpoint(node -> {
          node.put(1, "before", string(seen(A, 10), A, 10, "gone"));
          node.put(1, "after", string(seen(A, 30), A, 30, "here"));
          node.put(2, "before", string(seen(A, 10), A, 10, "another database"));
        });
    Path flushed = checkpoint(node -> node.flush(1, 20));
    restore(behind, flushed);
    assertThat(text(1, "before")).isEqualTo("absent");
    assertThat(text(1, "after")).isEqualTo("here");
    assertThat(text(2, "before")).isEqualTo("another database");
  }

  @Test
  void restoresManyKeys() throws Exception {
    Path one =
        checkpoint(node -> {
          for (int i = 0; i < 1000; i++) {
            node.put(0, "k" + i, string(seen(A, 1), A, 10, "v" + i));
          }
        });
    assertThat(restore(one).written()).isEqualTo(1000);
    assertThat(text(0, "k999")).isEqualTo("v999");
  }

  @Test
  void aFlushTimeOfOneNodeInThreeHidesNothing() throws Exception {
    Filling session = node -> node.put(0, "session", string(seen(A, 10), A, 10, "here"));
    restore(checkpoint(session), checkpoint(session), checkpoint(node -> node.flush(0, 20)));
    assertThat(text(0, "session")).isEqualTo("here");
  }
}
