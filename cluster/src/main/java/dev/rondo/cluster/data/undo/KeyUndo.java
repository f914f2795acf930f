package dev.rondo.cluster.data.undo;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.replica.RowEncoding;
import dev.rondo.cluster.data.undo.FlushedCopy.FlushedKey;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.ElementSplitter;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores one key. It takes the flushes from the latest to the earliest, and the row of each
 * counts as a later write for the next. Its steps run one after the other, on any threads.
 */
final class KeyUndo {
  private static final Logger LOG = LoggerFactory.getLogger(KeyUndo.class);

  /** A smaller value is one part, so clients never see only some of it. */
  private static final long WHOLE_BYTES = 1 << 20;

  private static final long PART_BYTES = 256 << 10;
  private static final int PART_ELEMENTS = 2000;

  /** A replica's row that no other replica's row covers. */
  static final class Candidate {
    final NodeId node;
    final FlushedKey name;
    final Entry version;

    /** Null until it has been read. A tombstone is its own contents. */
    @Nullable Entry contents;

    Candidate(NodeId node, FlushedCopy.Version row) {
      this.node = node;
      this.name = row.name();
      this.version = row.entry();
      this.contents = version.isTombstone() ? version : null;
    }

    /** Of equal versions, a tombstone may be the work of a fast clock. */
    boolean covers(Candidate other) {
      VectorClock.Order order = version.version().compare(other.version.version());
      return order == VectorClock.Order.AFTER
          || (order == VectorClock.Order.EQUAL
              && (!version.isTombstone() || other.version.isTombstone()));
    }
  }

  private final UndoStep.Target target;
  private final Key key;
  private final boolean isForced;
  private final Runnable guard;

  /** For each flush, the latest first. It has several candidates only after weak writes. */
  private final Map<Long, List<Candidate>> flushes = new TreeMap<>(Comparator.reverseOrder());

  private final List<Entry> later = new ArrayList<>(0);

  /** Null while no flush has removed anything that clients could see. */
  private @Nullable UndoOutcome outcome;

  /**
   * @param guard see {@link KeyRestore}
   */
  KeyUndo(UndoStep.Target target, Key key, boolean isForced, Runnable guard) {
    this.target = target;
    this.key = key;
    this.isForced = isForced;
    this.guard = guard;
  }

  /** Adds a replica's version. Of equal ones, the first is read. */
  void add(NodeId node, FlushedCopy.Version row) {
    Candidate added = new Candidate(node, row);
    List<Candidate> known = flushes.computeIfAbsent(row.name().time(), _ -> new ArrayList<>(1));
    if (known.stream().noneMatch(other -> other.covers(added))) {
      known.removeIf(added::covers);
      known.add(added);
    }
  }

  /** The rows whose contents are needed. */
  List<Candidate> toRead() {
    List<Candidate> unread = new ArrayList<>(1);
    flushes.values().forEach(unread::addAll);
    unread.removeIf(each -> each.contents != null);
    return unread;
  }

  /** The size of these contents. */
  long bytes() {
    return toRead().stream().mapToLong(each -> each.version.elements().weightBytes()).sum();
  }

  /** Whether a failure leaves the other keys unaffected, and will happen again. */
  static boolean concernsOneKey(Throwable cause) {
    return cause instanceof StoreException e
        && (e.kind() == StoreException.Kind.UNREADABLE
            || e.kind() == StoreException.Kind.TOO_LARGE);
  }

  /**
   * @param done receives nothing if the key did not exist before any of the flushes
   */
  void run(Completion<Optional<UndoOutcome>> done) {
    Loop.forEach(
        flushes.values(),
        1,
        this::undo,
        Completions.of(
            _ -> done.success(Optional.ofNullable(outcome)),
            cause -> {
              if (concernsOneKey(cause)) {
                LOG.warn("the flushed key {} cannot be restored: {}", key, cause.getMessage());
                done.success(Optional.of(UndoOutcome.FAILED));
              } else {
                done.failure(cause);
              }
            }));
  }

  private void undo(List<Candidate> candidates, Completion<Done> done) {
    if (candidates.stream().anyMatch(each -> each.contents == null)) {
      done.failure(StoreException.unreadable(key));
      return;
    }
    List<Entry> rows =
        candidates.stream().map(each -> Objects.requireNonNull(each.contents)).toList();
    compute(
        rows.stream().anyMatch(Entry::isTemporary),
        () -> merged(rows),
        Completions.then(
            done,
            saved -> {
              Completion<Done> next = Completions.after(() -> later.add(saved), done);
              if (saved.hasIntent()) {
                count(UndoOutcome.IN_TRANSACTION);
              }
              if (!saved.isTombstone()) {
                write(saved, next);
              } else {
                next.success(Done.DONE);
              }
            }));
  }

  private static Entry merged(List<Entry> rows) {
    if (rows.size() == 1) {
      return rows.getFirst();
    }
    rows.forEach(RowEncoding::requireFitsMemory);
    return rows.stream().map(Entry::inMemory).reduce(Entry::merge).orElseThrow();
  }

  private void write(Entry saved, Completion<Done> done) {
    ElementSplitter parts = new ElementSplitter(saved, /* alwaysRenumbers= */ false);
    boolean isWhole = saved.shownElements().weightBytes() <= WHOLE_BYTES;
    long maxBytes = isWhole ? Long.MAX_VALUE : PART_BYTES;
    int maxElements = isWhole ? Integer.MAX_VALUE : PART_ELEMENTS;
    KeyRestore.Saved origin =
        new KeyRestore.Saved(
            saved, List.copyOf(later), isForced, guard, target.local().hybridClock());
    new Loop(
            loop -> {
              Completion<UndoOutcome> written =
                  Completions.then(
                      done,
                      result -> {
                        count(result);
                        if (parts.hasNext()) {
                          loop.next();
                        } else {
                          done.success(Done.DONE);
                        }
                      });
              compute(
                  saved.isTemporary(),
                  () -> new KeyRestore(origin, parts.next(maxBytes, maxElements, _ -> true)),
                  Completions.then(
                      done, update -> target.keyspace().updateUnderLease(key, update, written)));
            })
        .next();
  }

  private <T> void compute(boolean readsPages, Supplier<T> work, Completion<T> done) {
    if (readsPages) {
      target.local().store().execute(work, done);
    } else {
      Completions.<Supplier<T>, T>attempt(done, Supplier::get).success(work);
    }
  }

  private void count(UndoOutcome ofPart) {
    outcome = outcome == null ? ofPart : outcome.and(ofPart);
  }
}
