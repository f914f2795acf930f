package dev.rondo.cluster.data.undo;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.undo.FlushedCopy.Chunk;
import dev.rondo.cluster.data.undo.KeyUndo.Candidate;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Retention;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.StoreTransaction.Held;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Restores one chunk of keys, on their coordinator. It reads the versions of all live replicas, and
 * the contents of each key from the one with the latest version.
 */
final class UndoStep {
  /** A chunk ends when its contents exceed this size. */
  private static final long CHUNK_BYTES = 4 << 20;

  private static final int WRITES_AT_ONCE = 256;

  private static final String FORCE =
      "; --force restores what is left, which may include deleted keys";

  /**
   * The node that writes.
   *
   * @param writer starts the writes
   */
  record Target(Replica local, LocalCopy own, Keyspace keyspace, Executor writer) {}

  /**
   * Where the flushed rows are.
   *
   * @param replicas of the slots, live or not
   * @param copies of the nodes to ask, this node's first
   */
  record Sources(List<NodeId> replicas, Map<NodeId, FlushedCopy> copies) {}

  private final Target target;
  private final Sources sources;
  private final UndoScope scope;
  private final Completion<UndoProgress> done;
  private final Store store;
  private final Retention retention;
  private final AtomicLongArray counts = new AtomicLongArray(UndoOutcome.values().length);

  UndoStep(Target target, Sources sources, UndoScope scope, Completion<UndoProgress> done) {
    this.target = target;
    this.sources = sources;
    this.scope = scope;
    this.done = done;
    this.store = target.local().store();
    this.retention = store.flushedRows().retention();
  }

  void start(long cursor, int lastSlot) {
    if (target.own().latestFlush(scope) > scope.until()) {
      done.failure(new UndoRefusedException("a database was flushed again during the undo"));
      return;
    }
    Answers.<Chunk>gather(
        sources.copies().keySet(),
        (node, one) -> copy(node).scan(scope, cursor, lastSlot, one),
        Completions.<Answers<Chunk>, Map<NodeId, Chunk>>attempt(
                Completions.then(done, this::merge), this::trusted)
            ::success);
  }

  private FlushedCopy copy(NodeId node) {
    return Objects.requireNonNull(sources.copies().get(node));
  }

  /** A majority of the replicas at the flush has every acknowledged write and deletion. */
  private Map<NodeId, Chunk> trusted(Answers<Chunk> answers) {
    List<NodeId> atFlush =
        answers.values().values().stream()
            .map(Chunk::formerReplicas)
            .filter(former -> !former.isEmpty())
            .findFirst()
            .orElse(sources.replicas());
    Map<NodeId, Chunk> ofReplicas = new LinkedHashMap<>(answers.values());
    ofReplicas.keySet().retainAll(atFlush);
    long complete =
        ofReplicas.values().stream()
            .filter(chunk ->
                atFlush.equals(chunk.isComplete() ? sources.replicas() : chunk.formerReplicas()))
            .count();
    int replicas = atFlush.size();
    if (2 * complete > replicas) {
      if (!target.own().databasesOf(scope).allMatch(this::mayWrite)) {
        throw new UndoRefusedException("flush-undo-time has ended on a node" + FORCE);
      }
      return ofReplicas;
    }
    if (!answers.failures().isEmpty()) {
      Throwable cause = answers.failures().values().iterator().next();
      throw ClusterException.unavailable("flushed data cannot be read: " + cause.getMessage());
    }
    if (!scope.isForced()) {
      throw new UndoRefusedException(
          ("only %d of %d replicas have all flushed data of a slot: nodes are down or were"
                      + " removed, or have discarded some of it")
                  .formatted(complete, replicas)
              + FORCE);
    }
    return answers.values();
  }

  /** Outside the window, nothing shows which keys were deleted since the flush. */
  private boolean mayWrite(int database) {
    return scope.isForced() || target.local().undoWindow().isOpen(database);
  }

  /** To be called with the key's lock. A further flush or SWAPDB has removed later writes. */
  @SuppressWarnings("ReferenceEquality") // immutable, and compared for each key
  private void requireUnchanged(Key key) {
    int database = key.database();
    if (store.flushedRows().retention() != retention
        || store.flushedUpTo(database) > scope.until()
        || !mayWrite(database)) {
      throw ClusterException.unavailable("the flushed data has changed");
    }
  }

  private void merge(Map<NodeId, Chunk> chunks) {
    long end = chunks.values().stream().mapToLong(Chunk::nextCursor).min().orElseThrow();
    Map<Key, KeyUndo> byKey = new TreeMap<>(RowKey.ORDER);
    chunks.forEach((node, chunk) -> {
      for (FlushedCopy.Version row : chunk.rows()) {
        byKey.computeIfAbsent(row.name().key(), this::undoOf).add(node, row);
      }
    });
    List<KeyUndo> keys = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<Key, KeyUndo> each : byKey.entrySet()) {
      long position = ScanChunk.cursorAt(each.getKey().slot(), each.getKey().hash());
      if (position >= end) {
        break;
      }
      keys.add(each.getValue());
      bytes += each.getValue().bytes();
      end = bytes > CHUNK_BYTES ? position + 1 : end;
    }
    read(keys, end);
  }

  private KeyUndo undoOf(Key key) {
    return new KeyUndo(target, key, scope.isForced(), () -> requireUnchanged(key));
  }

  private void read(List<KeyUndo> keys, long nextCursor) {
    Map<NodeId, List<Candidate>> wanted = new LinkedHashMap<>();
    for (KeyUndo key : keys) {
      for (Candidate each : key.toRead()) {
        wanted.computeIfAbsent(each.node, _ -> new ArrayList<>()).add(each);
      }
    }
    Answers.<List<Held>>gather(
        wanted.keySet(),
        (node, one) ->
            copy(node)
                .read(
                    wanted.getOrDefault(node, List.of()).stream().map(each -> each.name).toList(),
                    one),
        answers -> {
          Completion<UndoProgress> closing =
              Completions.after(
                  () -> answers.values().values().forEach(rows -> rows.forEach(Held::close)), done);
          if (!answers.failures().isEmpty()) {
            closing.failure(answers.failures().values().iterator().next());
            return;
          }
          answers
              .values()
              .forEach((node, rows) -> fill(wanted.getOrDefault(node, List.of()), rows));
          target.writer().execute(() -> write(keys, nextCursor, closing));
        });
  }

  private static void fill(List<Candidate> candidates, List<Held> rows) {
    for (int i = 0; i < Math.min(candidates.size(), rows.size()); i++) {
      candidates.get(i).contents = rows.get(i).entry();
    }
  }

  private void write(List<KeyUndo> keys, long nextCursor, Completion<UndoProgress> ended) {
    Loop.forEach(
        keys,
        WRITES_AT_ONCE,
        (key, next) ->
            key.run(
                Completions.map(
                    next,
                    outcome -> {
                      outcome.ifPresent(known -> counts.incrementAndGet(known.index()));
                      return Done.DONE;
                    })),
        Completions.map(
            ended,
            _ ->
                new UndoProgress(
                    nextCursor,
                    IntStream.range(0, counts.length()).mapToObj(counts::get).toList())));
  }
}
