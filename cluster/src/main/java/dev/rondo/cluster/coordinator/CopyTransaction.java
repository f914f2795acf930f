package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.replica.Claims;
import dev.rondo.cluster.replica.OwnCopy;
import dev.rondo.cluster.replica.RangeSource;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.CopiedRanges;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.RangeReader;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A transaction in which a key adopts a large collection: RENAME, MOVE, COPY and RESTORE.
 *
 * <ol>
 *   <li>It reads the versions of its keys from majorities, and takes a snapshot of each large entry
 *       on one replica.
 *   <li>The work runs on these.
 *   <li>The replicas of the adopting key {@linkplain CopyDelivery fetch the copy}, all at the same
 *       time.
 *   <li>An empty delta confirms it. That is an ordinary write, which takes care of leases and
 *       hints.
 *   <li>Deletions are written last, so after a failure a renamed value exists twice and is not
 *       lost.
 * </ol>
 *
 * <p>Writes to the changed keys wait meanwhile if this node coordinates them. All others are
 * concurrent.
 */
final class CopyTransaction<T extends @Nullable Object> {

  /**
   * A second for a megabyte: only a stuck replica takes so long, and a failed one is noticed
   * earlier.
   */
  private static final long NANOS_PER_BYTE = 1000;

  private final Coordinator coordinator;
  private final Replication replication;
  private final ClusterState state;
  private final ReplicaClient client;
  private final Replica local;
  private final List<Key> keys;
  private final Consistency consistency;
  private final Transaction<T> work;
  private final Completion<T> done;
  private final Map<Key, @Nullable Entry> stored = new HashMap<>();
  private final IdentityHashMap<Entry, RangeSource> snapshots = new IdentityHashMap<>();
  private Claims.Claim claim;

  /**
   * @param consistency majorities at least
   */
  CopyTransaction(
      Coordinator coordinator,
      ClusterState state,
      ReplicaClient client,
      List<Key> keys,
      Consistency consistency,
      Transaction<T> work,
      Completion<T> done) {
    this.coordinator = coordinator;
    this.replication = coordinator.replication();
    this.state = state;
    this.client = client;
    this.local = client.local();
    this.keys = keys;
    this.consistency = consistency;
    this.work = work;
    this.claim = local.claims().open();
    this.done = Completions.after(this::release, done);
  }

  void start() {
    claim.add(keys);
    readNext();
  }

  private void release() {
    snapshots.values().forEach(RangeSource::close);
    claim.close();
  }

  private void readNext() {
    if (stored.size() == keys.size()) {
      run();
      return;
    }
    Key key = keys.get(stored.size());
    coordinator.readStored(
        Reads.Request.withoutLarge(key, consistency.read(), coordinator.deadline()),
        Completions.<@Nullable Entry>then(
            done,
            entry -> {
              if (entry == null || !entry.mayBeTree()) {
                keep(key, entry);
              } else {
                open(key, entry.clock(), state.readers(state.replicas(key.slot())).iterator());
              }
            }));
  }

  /** Takes a snapshot on the first replica that has seen a version. */
  private void open(Key key, VectorClock wanted, Iterator<NodeId> replicas) {
    if (!replicas.hasNext()) {
      done.failure(
          new ClusterException(
              ClusterException.Kind.UNAVAILABLE,
              "no replica has the latest version of a large collection"));
      return;
    }
    NodeId node = replicas.next();
    RangeSource snapshot =
        node.equals(state.self()) ? new OwnCopy(local, key) : client.copy(node, key);
    Runnable next =
        () -> {
          snapshot.close();
          open(key, wanted, replicas);
        };
    snapshot.open(
        Completions.of(
            entry -> {
              if (entry.clock().covers(wanted)) {
                snapshots.put(entry, snapshot);
                keep(key, entry);
              } else {
                next.run();
              }
            },
            cause -> next.run()));
  }

  private void keep(Key key, @Nullable Entry entry) {
    local.observe(entry == null ? 0 : entry.latestHybridTime());
    stored.put(key, entry);
    readNext();
  }

  private void run() {
    local.observe(local.nextHybridTime() + CopiedRanges.RESERVED_DOTS);
    DetachedView view = new DetachedView(local, local.actors().copying(), stored);
    T result;
    try {
      result = work.run(view);
    } catch (RuntimeException e) {
      done.failure(e);
      return;
    }
    if (replication.canReach(view.written().keySet(), consistency.write(), done)) {
      copy(view, result);
    }
  }

  private void copy(DetachedView view, T result) {
    claimOnly(view.written().keySet());
    Entry original = view.adopted();
    if (original == null) {
      write(view, 0, result);
      return;
    }
    long moreNanos = original.elements().weightBytes() * NANOS_PER_BYTE;
    Map.Entry<Key, Entry> target =
        view.written().entrySet().stream()
            .filter(each -> !each.getValue().isLoaded())
            .findAny()
            .orElseThrow();
    coordinator
        .copyDelivery()
        .deliver(
            new CopyDelivery.Request(
                target.getKey(),
                target.getValue(),
                rangesOf(original),
                replication.requirement(target.getKey(), consistency.write()),
                coordinator.deadline() + moreNanos),
            Completions.then(done, delivered -> write(view, moreNanos, result)));
  }

  /** The source of a COPY is read from a snapshot, so its writers need not wait. */
  private void claimOnly(Set<Key> written) {
    Claims.Claim ofAll = claim;
    claim = local.claims().open();
    claim.add(written);
    ofAll.close();
  }

  private CopyOffer.RangeReading rangesOf(Entry original) {
    if (original.elements() instanceof TreeElements tree) {
      return (asked, answer) ->
          local.execute(() -> new RangeReader(tree, local.rangeLimits()).answer(asked), answer);
    }
    return Objects.requireNonNull(snapshots.get(original))::read;
  }

  /**
   * @param moreNanos a replica needs them to delete a collection that was changed meanwhile
   */
  private void write(DetachedView view, long moreNanos, T result) {
    Map<Key, EncodedEntry> rows = new LinkedHashMap<>();
    view.written()
        .forEach(
            (key, entry) ->
                rows.put(
                    key,
                    entry.isLoaded()
                        ? client.encode(entry)
                        : EncodedEntry.of(entry, EntryDelta.confirming(entry))));
    replication.writeAll(
        rows,
        stored,
        false,
        consistency.write(),
        coordinator.deadline() + moreNanos,
        Completions.map(view.notifying(done), written -> result));
  }
}
