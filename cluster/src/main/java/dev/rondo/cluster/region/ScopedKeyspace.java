package dev.rondo.cluster.region;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.data.keyspace.DelegatingKeyspace;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.request.dispatch.ReplicatedKeyspace;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.cluster.request.transaction.StuckTransaction;
import dev.rondo.cluster.request.transaction.TransactionCounts;
import dev.rondo.cluster.request.transaction.Transactions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The keyspace of a node: LOCAL levels use that of its region, and all others that of the whole
 * cluster.
 */
public final class ScopedKeyspace extends DelegatingKeyspace implements OpenTransaction.Factory {
  private final ClusterState state;
  private final ReplicatedKeyspace cluster;
  private final ReplicatedKeyspace region;

  /** Whether this node has run a LOCAL write, so that such writes may wait for its evictions. */
  private volatile boolean hasLocalWrites;

  public ScopedKeyspace(ClusterState state, ReplicatedKeyspace cluster, ReplicatedKeyspace region) {
    super(cluster);
    this.state = state;
    this.cluster = cluster;
    this.region = region;
  }

  /** The keyspace whose leases a level uses. */
  public ReplicatedKeyspace of(Level level) {
    return isRegional(level) ? region : cluster;
  }

  private ReplicatedKeyspace ofWrite(Level level) {
    boolean isRegional = isRegional(level);
    if (isRegional && !hasLocalWrites) {
      hasLocalWrites = true;
    }
    return isRegional ? region : cluster;
  }

  private boolean isRegional(Level level) {
    return state.scopeOf(level).region() != 0;
  }

  /** The levels for work that runs in the scope of one of them. */
  private Consistency confined(Consistency levels, Level deciding) {
    return (isRegional(deciding) || state.spansRegions(deciding))
            && levels.read().isLocal() != levels.write().isLocal()
        ? new Consistency(deciding, deciding)
        : levels;
  }

  @Override
  public void read(
      Key key, boolean needsElements, Consistency consistency, Completion<@Nullable Entry> done) {
    of(consistency.read()).read(key, needsElements, consistency, done);
  }

  @Override
  public void prefetch(List<Key> keys, boolean withContents) {
    of(Level.Named.LOCAL_QUORUM).prefetch(keys, withContents);
  }

  @Override
  public <T extends @Nullable Object> void update(
      Key key, Consistency consistency, Update<T> update, Completion<T> done) {
    ofWrite(consistency.write()).update(key, consistency, update, done);
  }

  @Override
  public BatchLocks batchLocks(Level level) {
    return ofWrite(level).batchLocks(level);
  }

  /** A region that is cut off still has to remove expired fields. */
  @Override
  public <T extends @Nullable Object> void updateUnderLease(
      Key key, Update<T> update, Completion<T> done) {
    of(levelOfUpkeep(key.slot(), false)).updateUnderLease(key, update, done);
  }

  /** Whether this node runs the {@link #updateUnderLease} of a slot. */
  public boolean leads(int slot) {
    return state.scopeOf(levelOfUpkeep(slot, false)).leads(slot);
  }

  /**
   * The keyspace of evictions. Writes wait for these, and LOCAL ones must not wait for the WAN.
   * Without LOCAL writes, evictions stay in the order of the cluster's requests.
   */
  public Keyspace forEviction() {
    return new DelegatingKeyspace(this) {
      @Override
      public <T extends @Nullable Object> void updateUnderLease(
          Key key, Update<T> update, Completion<T> done) {
        of(levelOfUpkeep(key.slot(), hasLocalWrites)).updateUnderLease(key, update, done);
      }
    };
  }

  /** Whether this node evicts the keys of a slot. */
  public boolean evicts(int slot) {
    return state.scopeOf(levelOfUpkeep(slot, hasLocalWrites)).leads(slot);
  }

  private Level levelOfUpkeep(int slot, boolean staysInRegion) {
    return staysInRegion || (state.hasRegions() && !state.hasMajority(state.replicas(slot)))
        ? Level.Named.LOCAL_QUORUM
        : Level.Named.QUORUM;
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    boolean onlyReads = work.kind() == Transaction.Kind.READS;
    Level level = onlyReads ? levelOfRead(keys, consistency) : consistency.write();
    (onlyReads ? of(level) : ofWrite(level))
        .transact(keys, confined(consistency, level), work, done);
  }

  /**
   * Keys with one coordinator are read where they are written, if that is in this region and the
   * read need not see the others.
   */
  private Level levelOfRead(Iterable<Key> keys, Consistency levels) {
    boolean followsWrites =
        levels.write().isLocal()
            && !levels.read().isLocal()
            && !state.spansRegions(levels.read())
            && !Key.areCrossSlot(StreamSupport.stream(keys.spliterator(), false).toList());
    return followsWrites ? levels.write() : levels.read();
  }

  @Override
  public OpenTransaction open(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<?> work,
      OpenTransaction.Host host) {
    boolean spansRegions =
        work.kind() == Transaction.Kind.READS && state.spansRegions(consistency.read());
    Level level = spansRegions ? consistency.read() : consistency.write();
    return (work.kind() == Transaction.Kind.READS ? of(level) : ofWrite(level))
        .transactions()
        .open(keyspace, keys, confined(consistency, level), work, host);
  }

  @Override
  public <T extends @Nullable Object> void transactInSteps(
      List<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    of(consistency.write()).transactInSteps(keys, consistency, work, done);
  }

  // In both scopes.

  /** See {@link Transactions#awaitEffects}. */
  public void awaitEffects(NodeId executor, Completion<Done> done) {
    AllOf.each(
        state.hasRegions() ? List.of(cluster, region) : List.of(cluster),
        (scope, ended) -> scope.transactions().awaitEffects(executor, ended),
        done);
  }

  /** See {@link Transactions#resolve}. */
  public void resolve(Key key) {
    cluster.transactions().resolve(key);
    region.transactions().resolve(key);
  }

  /** See {@link Transactions#stuck}. */
  public @Nullable StuckTransaction stuck() {
    StuckTransaction stuck = region.transactions().stuck();
    return stuck != null ? stuck : cluster.transactions().stuck();
  }

  /** The scopes share them. */
  public TransactionCounts counts() {
    return cluster.transactions().counts();
  }

  /** Whether replicas may still fetch a large collection that this node wrote up to an event. */
  public boolean offersClone(long upTo) {
    return cluster.cloneDelivery().offersUpTo(upTo) || region.cloneDelivery().offersUpTo(upTo);
  }

  /** See {@link ReplicatedKeyspace#isDoneBefore}. */
  public boolean isDoneBefore(long epoch) {
    return cluster.isDoneBefore(epoch) && region.isDoneBefore(epoch);
  }

  /** See {@link ReplicatedKeyspace#isDeliveredBefore}. */
  public boolean isDeliveredBefore(long epoch) {
    return cluster.isDeliveredBefore(epoch) && region.isDeliveredBefore(epoch);
  }
}
