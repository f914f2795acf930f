package dev.rondo.server.routing.scan;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.DelegatingKeyspace;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Level;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The coordinator's keyspace, in which scans and counts include the keys of all nodes. While every
 * node is a replica of every key, no other node is asked.
 */
public final class FanOutKeyspace extends DelegatingKeyspace {
  private final ClusterState state;
  private final Peers peers;
  private final Replica local;
  private final Flusher flusher;

  /** Empties databases on all members, behind a barrier. */
  public interface Flusher {
    void flush(List<Integer> databases, Completion<Done> done);
  }

  /**
   * @param coordinator reads and writes keys
   * @param local this node's own copies
   */
  public FanOutKeyspace(Peers peers, Keyspace coordinator, Replica local, Flusher flusher) {
    super(coordinator);
    this.flusher = flusher;
    this.state = peers.state();
    this.peers = peers;
    this.local = local;
  }

  /** Needs every node: fails with UNAVAILABLE, and does nothing, when one is unreachable. */
  @Override
  public void flush(List<Integer> databases, Completion<Done> done) {
    new ClusterFlush(peers, flusher).start(databases, done);
  }

  /**
   * Reads a chunk from one replica of the cursor's slot, with the following slots for which it is
   * also the nearest. Recent writes that the replica has not received yet may be missing.
   */
  @Override
  public void scan(int database, long cursor, int maxKeys, Completion<ScanChunk> done) {
    if (state.isProvisional()) {
      done.failure(ClusterException.provisional());
    } else if (peers.haveNoOtherKeys(replicas())) {
      local.keyspace().scan(database, cursor, maxKeys, done);
    } else {
      int slot = (int) (cursor >>> 32);
      chunk(database, cursor, maxKeys, state.readers(state.replicas(slot)), 0, done);
    }
  }

  private void chunk(
      int database,
      long cursor,
      int maxKeys,
      List<NodeId> readers,
      int next,
      Completion<ScanChunk> done) {
    if (next == readers.size()) {
      done.failure(ClusterException.unavailable("no replica of a slot can be reached"));
      return;
    }
    NodeId node = readers.get(next);
    int lastSlot = lastSlotOf(node, (int) (cursor >>> 32));
    if (node.equals(state.self())) {
      ScanRun.read(local.keyspace(), database, cursor, maxKeys, lastSlot, done);
      return;
    }
    peers.ask(
        node,
        new ForwardRequest.Scan(database, cursor, maxKeys, lastSlot),
        reply -> ForwardReplyCodec.decodeChunk(database, reply),
        Completions.orElse(done, () -> chunk(database, cursor, maxKeys, readers, next + 1, done)));
  }

  /**
   * The last of the consecutive slots, starting at {@code slot}, that are read from a node. Another
   * node is not asked for slots that it only replicates, because their records may be deferred.
   */
  private int lastSlotOf(NodeId node, int slot) {
    int last = slot;
    while (last + 1 < Slots.COUNT
        && (state.replicas(last + 1).equals(state.replicas(last))
            || node.equals(state.nearest(last + 1, Level.Named.ONE)))) {
      last++;
    }
    return last;
  }

  /**
   * The sum of the counts of all nodes that answer, extrapolated for the others, divided by the
   * number of copies of a key. Exact on a node that has all keys; otherwise an estimate, because
   * replicas may be behind.
   */
  @Override
  public void count(int database, Completion<Long> done) {
    if (state.isProvisional()) {
      done.failure(ClusterException.provisional());
      return;
    }
    if (peers.haveNoOtherKeys(replicas())) {
      done.success(local.keyspace().size(database));
      return;
    }
    List<NodeId> others = peers.inRing();
    int copies = Math.max(1, state.replicas(0).size()); // the same for all slots
    Answers.<Long>gather(
        state.live(others),
        (node, one) ->
            peers.ask(
                node, new ForwardRequest.Count(database), ForwardReplyCodec::decodeNumber, one),
        answers -> {
          List<Long> counts = new ArrayList<>(answers.values().values());
          if (counts.isEmpty() || !state.isRecovering()) {
            counts.add(local.keyspace().size(database));
          }
          double sum = counts.stream().reduce(0L, Long::sum);
          done.success(Math.round(sum * (others.size() + 1) / counts.size() / copies));
        });
  }

  @Override
  public boolean isEmpty(int database) {
    return peers.haveNoOtherKeys(replicas()) && local.keyspace().isEmpty(database);
  }

  @Override
  public long size(int database) {
    return local.keyspace().size(database);
  }

  @Override
  public <T> void execute(Supplier<T> work, Completion<T> done) {
    local.keyspace().execute(work, done);
  }
}
