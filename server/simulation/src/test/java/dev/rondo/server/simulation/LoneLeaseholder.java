package dev.rondo.server.simulation;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.DelegatingKeyspace;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replica.RowWrite;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.resp.InlineArguments;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.command.CommonRows;
import dev.rondo.server.command.bitmaps.BitmapCommands;
import dev.rondo.server.command.geo.GeoCommands;
import dev.rondo.server.command.hashes.HashCommands;
import dev.rondo.server.command.hyperloglog.HyperLogLogCommands;
import dev.rondo.server.command.lists.ListCommands;
import dev.rondo.server.command.sets.SetCommands;
import dev.rondo.server.command.sortedsets.SortedSetCommands;
import dev.rondo.server.command.streams.StreamCommands;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.storage.Completion;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.StoredRowCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leaseholder of a region, without other nodes. It runs real commands on a real store, and
 * merges the records of other regions in the order that a test chooses.
 */
final class LoneLeaseholder implements WritePermit, AutoCloseable {
  /** A part of the keys that have the rule {@code counter=latest}. */
  static final String LATEST = "latest:";

  private final long actor;
  private final SettableClock clock;
  private final CommandHarness node;
  private final Replica replica;
  private long term = 1;
  private @Nullable RowWrite<?> last;

  /** What a region sends for a write, after it was encoded and decoded. */
  record Sent(Entry row, @Nullable EntryDelta delta) {}

  /**
   * @param isFinal the rule for deletions; null for none
   */
  LoneLeaseholder(int region, SettableClock clock, @Nullable Boolean isFinal) {
    this.actor = LeaseActors.ofRegion(region);
    this.clock = clock;
    DiskStore store = HeapStores.open(8 << 20, clock, region);
    store.pauseExpiry(true); // the test decides when rows are swept
    List<CommandSpec> rows =
        Stream.of(
                new BitmapCommands(() -> 1 << 20).rows(),
                new GeoCommands().rows(),
                new HyperLogLogCommands(() -> 3000).rows(),
                new HashCommands(clock, new Random(region)).rows(),
                new SetCommands(new Random(region)).rows(),
                new ListCommands().rows(),
                new SortedSetCommands(new Random(region)).rows(),
                new StreamCommands(clock).rows())
            .flatMap(List::stream)
            .toList();
    this.node = CommandHarness.ofReplica(store, clock, CommonRows.with(rows, clock), this::leased);
    this.replica = node.replica();
    replica.generations().applyWhile(() -> true);
    replica.generations().sumCountersOf(key -> counterRuleOf(SimCommand.text(key.bytes())));
    replica.generations().finalDeletionOf(_ -> isFinal);
  }

  private static @Nullable Boolean counterRuleOf(String key) {
    if (key.contains(LATEST)) {
      return false;
    }
    return key.contains(SimMember.COUNTER) ? true : null;
  }

  private Keyspace leased(Replica copies) {
    return new DelegatingKeyspace(copies.keyspace()) {
      @Override
      public <T extends @Nullable Object> void update(
          Key key, Consistency level, Update<T> update, Completion<T> done) {
        copies
            .writes()
            .apply(
                key,
                update,
                LoneLeaseholder.this,
                Completions.then(
                    done,
                    write -> {
                      last = write;
                      if (write.refusal() != null) {
                        done.failure(write.refusal());
                      } else {
                        done.success(write.result());
                      }
                    }));
      }
    };
  }

  /** Runs a command on one key, which is named {@code @}; returns null if it wrote nothing. */
  @Nullable Sent run(String key, String command) {
    last = null;
    String reply = node.runLine(command.replace("@", key));
    if (last == null
        && (!reply.startsWith("-") || reply.contains("unknown") || reply.contains("internal"))) {
      throw new AssertionError(command + " is no update of one key: " + reply);
    }
    return last == null ? null : sent(key, last);
  }

  /** The reply to a command that changes nothing. */
  String ask(String command) {
    return Answer.of(node.runRaw(InlineArguments.split(Bytes.of(command)))).text();
  }

  /** Begins a new term, and writes a key back. */
  @Nullable Sent failOver(String key) {
    term = HybridClock.ofMillis(clock.millis());
    return sent(
        key,
        LoneLeaseholder.<RowWrite<Boolean>>await(
            done -> replica.writes().writeBack(keyOf(key), this, done)));
  }

  private @Nullable Sent sent(String key, RowWrite<?> write) {
    EntryDelta delta = write.delta();
    return write.written() == null
        ? null
        : new Sent(
            row(key),
            delta == null ? null : EntryDeltaCodec.decode(replica.encoding().encode(delta)));
  }

  /** Merges a record as a receiver does: its delta if that fits, and otherwise its row. */
  void merge(String key, Sent sent) {
    if (sent.delta() == null
        || !LoneLeaseholder.<Boolean>await(
            done -> replica.merges().merge(keyOf(key), sent.delta(), done))) {
      LoneLeaseholder.<Boolean>await(
          done -> replica.merges().merge(keyOf(key), sent.row(), UnaryOperator.identity(), done));
    }
  }

  /** From now on, the regions have each other's writes after so much time. */
  void exchangeTakes(long millis) {
    replica.generations().exchangeTakes(() -> millis);
  }

  /** Whether a merge since the last call has asked to send its row to the other regions. */
  boolean exportsMerge() {
    return !replica.merges().contested().take().isEmpty();
  }

  /** Replaces an expired row by its tombstone, as the sweeper does. */
  void sweep(String key) {
    Entry row = row(key);
    if (row != null && row.isExpired(clock.millis())) {
      node.plant(key, row.asTombstone());
    }
  }

  /** The stored row, as another node would decode it. */
  @Nullable Entry row(String key) {
    byte[] bytes =
        await(done ->
            replica.stored(
                keyOf(key),
                true,
                Completions.<@Nullable Entry, byte[]>map(
                    done,
                    row ->
                        row == null ? null : StoredRowCodec.encode(StoredRow.of(row.inMemory())))));
    return bytes == null ? null : EntryCodec.decode(ByteCursor.wrap(bytes)).entry();
  }

  private static Key keyOf(String key) {
    return new Key(0, key.getBytes(StandardCharsets.UTF_8));
  }

  private static <T> T await(Consumer<Completion<T>> operation) {
    CompletableFuture<T> result = new CompletableFuture<>();
    operation.accept(Completions.of(result::complete, result::completeExceptionally));
    return result.orTimeout(1, TimeUnit.MINUTES).join();
  }

  @Override
  public boolean allows(Key key, long hybridTime) {
    return true;
  }

  @Override
  public long since() {
    return term;
  }

  @Override
  public boolean isLeased() {
    return true;
  }

  @Override
  public long actor(long own) {
    return actor;
  }

  @Override
  public boolean needsWriteBack(Key key, RowVersion version) {
    return !version.isOfTerm(actor, term) && term == HybridClock.ofMillis(clock.millis());
  }

  @Override
  public void close() {
    node.close();
  }
}
