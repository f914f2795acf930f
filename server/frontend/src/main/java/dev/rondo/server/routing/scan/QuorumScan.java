package dev.rondo.server.routing.scan;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.request.quorum.Quorum;
import dev.rondo.cluster.request.quorum.Requirement;
import dev.rondo.server.routing.peer.ReplicaChunk;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to read a chunk of a scan at a level. Some nodes list their keys from the cursor on,
 * in parallel. The chunk reaches as far as each slot was listed by as many replicas as a read
 * needs, so one of them has each acknowledged write. A key that all of them list exists, and one
 * that none lists does not. The caller reads the others, and those with a write intent.
 *
 * <p>Thread-safe.
 */
final class QuorumScan {
  /**
   * What the replicas have listed.
   *
   * @param end the position after the chunk; see {@link ReplicaChunk#END}
   * @param rows the keys that exist
   * @param doubtful the keys that may exist
   * @param isCutShort whether the chunk ends at a slot that too few of the nodes have listed
   */
  record Listing(long end, List<ScanChunk.Row> rows, List<Key> doubtful, boolean isCutShort) {}

  /** Neighbouring slots with the same replicas, and the answers that count for them. */
  private record Run(long start, long end, List<ReplicaChunk> witnesses) {}

  private final ClusterState scope;
  private final Level level;
  private final long cursor;
  private final Consumer<Listing> done;

  @GuardedBy("this")
  private final Map<NodeId, ReplicaChunk> answers = new TreeMap<>();

  /** How many answers are missing; 0 after the end. */
  @GuardedBy("this")
  private int pending;

  private QuorumScan(
      ClusterState scope, Level level, long cursor, int nodes, Consumer<Listing> done) {
    this.scope = scope;
    this.level = level;
    this.cursor = cursor;
    this.pending = nodes;
    this.done = done;
  }

  /**
   * Asks one or more nodes, and waits only for the answers that the chunk needs.
   *
   * @param done receives a listing that ends at the cursor if its slot cannot be read
   */
  static void run(
      ClusterState scope,
      Level level,
      long cursor,
      List<NodeId> nodes,
      BiConsumer<NodeId, Completion<ReplicaChunk>> ask,
      Consumer<Listing> done) {
    QuorumScan scan = new QuorumScan(scope, level, cursor, nodes.size(), done);
    for (NodeId node : nodes) {
      ask.accept(
          node,
          Completions.of(chunk -> scan.answered(node, chunk), _ -> scan.answered(node, null)));
    }
  }

  private void answered(NodeId node, @Nullable ReplicaChunk chunk) {
    Listing listing;
    synchronized (this) {
      if (pending == 0) {
        return;
      }
      pending--;
      if (chunk != null) {
        answers.put(node, chunk);
      }
      List<Run> runs = new ArrayList<>();
      boolean isCutShort = !findRuns(runs);
      if (isCutShort && pending > 0) {
        return;
      }
      pending = 0;
      listing = merge(runs, isCutShort);
    }
    done.accept(listing);
  }

  /**
   * Collects the runs from the cursor on that enough replicas have listed.
   *
   * @return false if they end at a slot for which too few nodes have answered at all
   */
  @GuardedBy("this")
  private boolean findRuns(List<Run> runs) {
    List<Map.Entry<NodeId, ReplicaChunk>> longestFirst = new ArrayList<>(answers.entrySet());
    longestFirst.sort(Comparator.comparingLong(answer -> -answer.getValue().end()));
    long start = cursor;
    while (start < ReplicaChunk.END) {
      int first = ScanChunk.slotOf(start);
      List<NodeId> replicas = scope.replicas(first);
      Quorum quorum = new Quorum(Requirement.of(level, replicas, scope));
      List<ReplicaChunk> witnesses = new ArrayList<>();
      for (Map.Entry<NodeId, ReplicaChunk> each : longestFirst) {
        NodeId node = each.getKey();
        ReplicaChunk answer = each.getValue();
        if (replicas.contains(node)
            && !answer.refused().get(first)
            && quorum.answered(node, scope)) {
          witnesses.add(answer);
        }
      }
      if (!quorum.isReached()) {
        return false;
      }
      long end = endOf(first, replicas, witnesses);
      if (end <= start) {
        break;
      }
      runs.add(new Run(start, end, witnesses));
      start = end;
    }
    return true;
  }

  /** Where the replicas change, or the listing of a witness ends or stops counting. */
  private long endOf(int first, List<NodeId> replicas, List<ReplicaChunk> witnesses) {
    long end = ReplicaChunk.END;
    for (ReplicaChunk witness : witnesses) {
      int refused = witness.refused().nextSetBit(first);
      end = Math.min(end, refused < 0 ? witness.end() : ScanChunk.cursorAt(refused, 0));
    }
    int next = first + 1;
    while (ScanChunk.cursorAt(next, 0) < end && scope.replicas(next).equals(replicas)) {
      next++;
    }
    return Math.min(end, ScanChunk.cursorAt(next, 0));
  }

  private Listing merge(List<Run> runs, boolean isCutShort) {
    List<ScanChunk.Row> rows = new ArrayList<>();
    List<Key> doubtful = new ArrayList<>();
    for (Run run : runs) {
      Map<Key, List<ScanChunk.Row>> listed = new LinkedHashMap<>();
      for (ReplicaChunk witness : run.witnesses()) {
        for (ScanChunk.Row row : witness.chunk().rows()) {
          long position = positionOf(row.key());
          if (position >= run.start() && position < run.end()) {
            listed.computeIfAbsent(row.key(), _ -> new ArrayList<>(2)).add(row);
          }
        }
      }
      listed.forEach((key, copies) -> {
        if (copies.size() == run.witnesses().size() && agree(copies)) {
          rows.add(copies.getFirst());
        } else {
          doubtful.add(key);
        }
      });
    }
    return new Listing(runs.isEmpty() ? cursor : runs.getLast().end(), rows, doubtful, isCutShort);
  }

  private static boolean agree(List<ScanChunk.Row> copies) {
    DataType type = copies.getFirst().entry().type();
    return Lists.all(copies, row -> row.entry().type() == type && !row.entry().hasIntent());
  }

  static long positionOf(Key key) {
    return ScanChunk.cursorAt(key.slot(), key.hash());
  }
}
