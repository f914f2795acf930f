package dev.rondo.server.routing.scan;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.keyspace.DelegatingKeyspace;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.replica.RequestBarrier;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.request.quorum.StartingException;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.cluster.upgrade.KeptFor;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.ForwardRequest.CountSlots;
import dev.rondo.server.routing.peer.ForwardRequest.ScanReplica;
import dev.rondo.server.routing.peer.ForwardRetries;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.routing.peer.ReplicaChunk;
import dev.rondo.server.routing.peer.SlotSizes;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's keyspace, in which scans and counts include the keys of all nodes, and every
 * write that a read at their level would see.
 */
public final class FanOutKeyspace extends DelegatingKeyspace {
  /** How many doubtful keys of a chunk are read concurrently. */
  private static final int READS_AT_ONCE = 128;

  /** During a rolling upgrade, more keys than these are estimated instead of scanned. */
  @KeptFor(version = 12)
  private static final long MAX_SCANNED_KEYS = 20_000;

  private final ClusterState state;
  private final Peers peers;
  private final OwnKeys own;
  private final Flusher flusher;

  /** Empties databases on all members, behind a barrier. */
  public interface Flusher {
    void flush(List<Integer> databases, Completion<Done> done);
  }

  /**
   * @param coordinator reads and writes keys
   */
  public FanOutKeyspace(Peers peers, Keyspace coordinator, OwnKeys own, Flusher flusher) {
    super(coordinator);
    this.flusher = flusher;
    this.state = peers.state();
    this.peers = peers;
    this.own = own;
  }

  /** Needs every node: fails with UNAVAILABLE, and does nothing, when one is unreachable. */
  @Override
  public void flush(List<Integer> databases, Completion<Done> done) {
    new ClusterFlush(peers, flusher).start(databases, done);
  }

  @Override
  public void scan(
      int database, long cursor, int maxKeys, Consistency consistency, Completion<ScanChunk> done) {
    whenReadable(
        consistency.read(), done, new Scan(database, cursor, maxKeys, consistency, done)::start);
  }

  /** Runs a task after the checks and the barrier that a read of any key has to pass. */
  private void whenReadable(Level level, Completion<?> done, Runnable task) {
    RequestBarrier barrier = own.replica().barrier();
    if (state.isProvisional()) {
      done.failure(ClusterException.provisional());
    } else if (state.scopeOf(level).awaitsOtherRegions()) {
      done.failure(StartingException.catchingUp());
    } else if (barrier == null) {
      task.run();
    } else {
      barrier.pass(
          List.of(), level, peers.deadlineNanos(), Completions.then(done, _ -> task.run()));
    }
  }

  /** The attempts to read one chunk. */
  private final class Scan {
    private final int database;
    private final long cursor;
    private final int maxKeys;
    private final Consistency consistency;
    private final Level level;
    private final ClusterState scope;
    private final Completion<ScanChunk> done;
    private final ForwardRetries retries = new ForwardRetries(peers);

    Scan(
        int database,
        long cursor,
        int maxKeys,
        Consistency consistency,
        Completion<ScanChunk> done) {
      this.database = database;
      this.cursor = cursor;
      this.maxKeys = maxKeys;
      this.consistency = consistency;
      this.level = consistency.read();
      this.scope = state.scopeOf(level);
      this.done = done;
    }

    /** Asks the replicas of the cursor's slot, which in a large database fill the chunk alone. */
    void start() {
      List<NodeId> readers =
          scope.readers(scope.replicasOfLevel(level, scope.replicas(ScanChunk.slotOf(cursor))));
      if (readers.isEmpty()) {
        retry();
      } else {
        ask(own.needsOneCopy(level) ? readers.subList(0, 1) : readers);
      }
    }

    private void ask(List<NodeId> nodes) {
      QuorumScan.run(
          scope,
          level,
          cursor,
          nodes,
          this::list,
          listing -> {
            List<NodeId> all =
                listing.isCutShort() && 2 * listing.rows().size() < maxKeys
                    ? liveNodes(level)
                    : nodes;
            if (all.size() > nodes.size()) {
              ask(all);
            } else if (listing.end() == cursor) {
              retry();
            } else {
              readDoubtful(listing);
            }
          });
    }

    private void list(NodeId node, Completion<ReplicaChunk> answer) {
      ScanReplica request = new ScanReplica(state.epoch(), level, database, cursor, maxKeys);
      if (node.equals(state.self())) {
        own.scan(request, answer);
      } else if (state.has(Feature.EXACT_SCANS)) {
        peers.ask(node, request, reply -> ReplicaChunk.decode(database, reply), answer);
      } else {
        peers.ask(
            node,
            new ForwardRequest.Scan(database, cursor, maxKeys, Slots.COUNT - 1),
            reply -> new ReplicaChunk(ForwardReplyCodec.decodeChunk(database, reply), new BitSet()),
            answer);
      }
    }

    private void retry() {
      ClusterException cause =
          ClusterException.unavailable(
              "read=%s cannot be met: too few replicas of slot %d have answered"
                  .formatted(level, ScanChunk.slotOf(cursor)));
      if (!retries.schedule(cause, true, this::start)) {
        done.failure(cause);
      }
    }

    private void readDoubtful(QuorumScan.Listing listing) {
      List<ScanChunk.Row> rows = Collections.synchronizedList(new ArrayList<>(listing.rows()));
      Loop.forEach(
          listing.doubtful(),
          READS_AT_ONCE,
          (key, one) ->
              read(
                  key,
                  false,
                  consistency,
                  Completions.<@Nullable Entry>then(
                      one,
                      entry -> {
                        if (entry != null) {
                          rows.add(new ScanChunk.Row(key, entry));
                        }
                        one.success(Done.DONE);
                      })),
          Completions.map(
              done,
              _ -> {
                rows.sort(Comparator.comparingLong(row -> QuorumScan.positionOf(row.key())));
                return new ScanChunk(
                    listing.end() == ReplicaChunk.END ? ScanChunk.END : listing.end(), rows);
              }));
    }
  }

  /** The live nodes of the ring that a level concerns, including this one. */
  private List<NodeId> liveNodes(Level level) {
    List<NodeId> nodes = new ArrayList<>(peers.inRing());
    nodes.addFirst(state.self());
    return state.live(state.replicasOfLevel(level, nodes));
  }

  @Override
  public void count(
      int database, @Nullable BitSet slots, Consistency consistency, Completion<Long> done) {
    BitSet counted = slots == null ? new BitSet(Slots.COUNT) : slots;
    if (slots == null) {
      counted.set(0, Slots.COUNT);
    }
    Level level = consistency.read();
    whenReadable(
        level,
        done,
        () -> {
          long estimate =
              size(database) * (peers.inRing().size() + 1) / Math.max(1, state.replicas(0).size());
          if (!state.has(Feature.EXACT_SCANS) && estimate > MAX_SCANNED_KEYS) {
            done.success(estimate * counted.cardinality() / Slots.COUNT);
            return;
          }
          new QuorumCount(
                  counted,
                  (some, answers) ->
                      count(new CountSlots(state.epoch(), level, database, some), answers),
                  (cursor, maxKeys, chunk) -> scan(database, cursor, maxKeys, consistency, chunk),
                  done)
              .start();
        });
  }

  /** Counts on this node first, and asks the others only if that leaves slots. */
  private void count(CountSlots request, Consumer<Collection<SlotSizes>> answers) {
    own.count(
        request,
        Completions.of(
            mine -> {
              if (!mine.slots().isEmpty() || !state.has(Feature.EXACT_SCANS)) {
                answers.accept(List.of(mine));
                return;
              }
              List<NodeId> others = liveNodes(request.level());
              others.remove(state.self());
              Answers.<SlotSizes>gather(
                  others,
                  (node, one) -> peers.ask(node, request, SlotSizes::decode, one),
                  all -> answers.accept(all.values().values()));
            },
            _ -> answers.accept(List.of())));
  }

  /** Only the replicas together know that. */
  @Override
  public boolean isEmpty(int database) {
    return false;
  }

  @Override
  public long size(int database) {
    return own.replica().keyspace().size(database);
  }

  @Override
  public <T> void execute(Supplier<T> work, Completion<T> done) {
    own.replica().keyspace().execute(work, done);
  }
}
