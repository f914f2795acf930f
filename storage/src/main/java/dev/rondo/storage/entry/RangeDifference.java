package dev.rondo.storage.entry;

import dev.rondo.storage.tree.Edit;
import dev.rondo.storage.tree.ElementRun;
import dev.rondo.storage.tree.PageTree;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Computes {@link Entry#merge} of two copies in steps, and reads only the ranges of elements in
 * which they differ. A range whose digests differ is divided until it is small, depth first, so few
 * ranges wait (range-based set reconciliation).
 *
 * <p>Both copies must stay readable and unchanged meanwhile. Not thread-safe.
 */
public final class RangeDifference {
  private static final byte[] UNBOUNDED = {};

  /** The memory of a changed element besides its bytes. */
  private static final int ELEMENT_BYTES = 280;

  /** The memory of a changed element in a tree ordered by hashes, where most need a new page. */
  private static final int SCATTERED_ELEMENT_BYTES = 2048;

  private final Entry mine;
  private final Entry theirs;
  private final RangeLimits limits;
  private final Conflict conflict;
  private final CausalContext ownContext;
  private final CausalContext otherContext;

  /** Whether the other copy has seen everything, so that its elements are taken as they are. */
  private final boolean replaces;

  /** The type that is compared in ranges. */
  private final DataType type;

  /** The merged elements of other types, which concurrent writes may leave. */
  private final Map<DataType, Elements> otherTypes = new EnumMap<>(DataType.class);

  private final @Nullable RangeReader local;
  private final Deque<ElementRange> different = new ArrayDeque<>();
  private TreeElements tree;
  private final List<Edit> edits = new ArrayList<>();
  private final PendingRanks ranks;
  private long weightBytes;

  /** How many more elements the present step may read that only this copy has. */
  private int unmatchedLeft;

  /**
   * @param mine loaded; has not seen more than the other copy, or is concurrent with it
   * @param theirs only the version if it is a tree on another node
   */
  public RangeDifference(Entry mine, Entry theirs, RangeLimits limits) {
    this.mine = mine;
    this.theirs = theirs;
    this.limits = limits;
    this.conflict = Conflict.of(mine, theirs);
    this.ownContext = conflict.ofOne();
    this.otherContext = conflict.ofOther();
    this.ranks = new PendingRanks(limits.memoryBytes());
    this.replaces = theirs.version().covers(mine.version());
    this.type = theirs.mayBeTree() ? theirs.type() : mine.type();
    this.tree = TreeElements.asTree(type, mine.elementsOf(type));
    this.local =
        theirs.isLoaded()
            ? new RangeReader(TreeElements.asTree(type, theirs.elementsOf(type)), limits)
            : null;
    for (DataType other : DataType.values()) {
      Elements merged = replaces || other == type ? Elements.NONE : mergeInMemory(other);
      if (!merged.isEmpty()) {
        otherTypes.put(other, merged);
      }
    }
    different.add(new RangeReader(tree, limits).digest(UNBOUNDED, UNBOUNDED));
  }

  /** Whether even the ranges with equal digests may lose elements. */
  private boolean comparesAll() {
    return !replaces && conflict.removesCommon();
  }

  /** Whether merging two copies needs the elements of a tree; if not, use {@link Entry#merge}. */
  public static boolean isNeeded(Entry mine, Entry theirs) {
    return theirs.mayBeTree() || (mine.mayBeTree() && !theirs.version().covers(mine.version()));
  }

  private Elements mergeInMemory(DataType other) {
    Elements own = mine.elementsOf(other);
    if (!(own instanceof TreeElements large)) {
      return own.merge(ownContext, theirs.elementsOf(other), otherContext);
    }
    // the other copy is a tree of another type: only what it has not seen stays
    SortedMap<byte[], SingleElement> unseen = new TreeMap<>(Arrays::compareUnsigned);
    long bytes = 0;
    for (int i = 0; i < large.size(); i++) {
      SingleElement kept = merge(large.element(i), SingleElement.NOTHING);
      if (!kept.isEmpty()) {
        unseen.put(large.key(i), kept);
        bytes += ELEMENT_BYTES + large.key(i).length + kept.weightBytes();
        MapElements.requireFitsMemory(bytes);
      }
    }
    return ArrayElements.EMPTY.with(unseen);
  }

  private SingleElement merge(SingleElement own, SingleElement other) {
    return own.mergeOne(ownContext, other, otherContext);
  }

  /** Whether all ranges were compared. */
  public boolean isComplete() {
    return different.isEmpty();
  }

  /** Takes the next ranges to ask the other copy for; {@link #accept} must get the answer. */
  public List<ElementRange> ask() {
    List<ElementRange> asked = new ArrayList<>();
    long bytes = 0;
    while (!different.isEmpty()
        && asked.size() * limits.fanout() < limits.stepElements()
        && bytes < limits.stepBytes()) {
      bytes += different.element().sizeBytes();
      asked.add(different.remove());
    }
    return asked;
  }

  /** Does a step with another copy that is loaded. */
  public void compareLocally() {
    accept(Objects.requireNonNull(local).answer(ask()));
  }

  /** Compares what {@link RangeReader#answer} has returned with this copy. */
  public void accept(List<ElementRange> answer) {
    RangeReader own = new RangeReader(tree, limits);
    Deque<ElementRange> open = new ArrayDeque<>();
    unmatchedLeft = limits.stepElements();
    for (ElementRange range : answer) {
      ElementRun elements = range.elements();
      byte[] rest =
          elements == null
              ? range.from()
              : mergeElements(own.start(range.from()), own.end(range.to()), elements);
      if (rest != null) {
        ElementRange here = own.digest(rest, range.to());
        if (elements != null || comparesAll() || here.digest() != range.digest()) {
          open.push(here);
        }
      }
    }
    open.forEach(different::push);
  }

  /** Merges one range; returns the key at which the step's limit ended that, or null. */
  private byte @Nullable [] mergeElements(int start, int end, ElementRun others) {
    if (isCopying() && start == tree.size()) {
      tree = tree.append(others, ranks::add);
      weightBytes += others.sizeBytes() + (long) others.size() * bytesPerChange();
      return null;
    }
    PageTree own = tree.tree();
    int i = start;
    int j = 0;
    while (i < end || j < others.size()) {
      int order =
          i == end
              ? 1
              : j == others.size() ? -1 : Arrays.compareUnsigned(own.keyAt(i), others.key(j));
      byte[] key = order <= 0 ? own.keyAt(i) : others.key(j);
      if (order < 0 && unmatchedLeft-- <= 0) {
        return key;
      }
      mergeElement(
          key, order <= 0 ? own.valueAt(i++) : null, order >= 0 ? others.value(j++) : null);
    }
    return null;
  }

  /** Whether the tree has only elements of the other copy, which a {@link #flush} put there. */
  private boolean isCopying() {
    return replaces && mine.elementsOf(type).isEmpty() && !tree.isEmpty();
  }

  private void mergeElement(byte[] key, byte @Nullable [] own, byte @Nullable [] other) {
    if (Arrays.equals(own, other) && !comparesAll()) {
      return;
    }
    if (replaces) {
      change(key, own, other);
      return;
    }
    SingleElement before = decode(own);
    SingleElement after = merge(before, decode(other));
    if (!after.hasDotsOf(before)) {
      change(key, own, after.isEmpty() ? null : StoredElement.encode(after));
    }
  }

  private static SingleElement decode(byte @Nullable [] stored) {
    return stored == null ? SingleElement.NOTHING : StoredElement.decode(stored);
  }

  private void change(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
    edits.add(Edit.of(key, after));
    weightBytes +=
        key.length + Math.max(before == null ? 0 : before.length, after == null ? 0 : after.length);
    weightBytes += bytesPerChange();
  }

  private int bytesPerChange() {
    return TreeElements.isHashed(type) ? SCATTERED_ELEMENT_BYTES : ELEMENT_BYTES;
  }

  /** The edits by the keys of their elements. */
  private SortedMap<byte[], SingleElement> changes() {
    SortedMap<byte[], SingleElement> changes = new TreeMap<>(Arrays::compareUnsigned);
    edits.forEach(edit -> changes.put(tree.keyOf(edit.key()), decode(edit.valueBytes())));
    return changes;
  }

  /** About how much memory it takes to apply all changes that were found so far at once. */
  public long weightBytes() {
    return weightBytes;
  }

  /**
   * Applies the changes that were found, and keeps little of them in memory. If it is called once,
   * it must be called after every further step.
   *
   * @param store writes a tree, and returns it as stored
   */
  public void flush(UnaryOperator<TreeElements> store) {
    tree =
        tree.withStored(edits, MapElements.NO_CHANGES) instanceof TreeElements changed
            ? storeWithRanks(changed, store)
            : TreeElements.asTree(type, Elements.NONE);
    edits.clear();
  }

  private TreeElements storeWithRanks(TreeElements changed, UnaryOperator<TreeElements> store) {
    TreeElements stored = changed;
    do {
      stored =
          store.apply(stored.withEdits(List.of(), ranks.take(limits.stepElements(), isComplete())));
    } while (ranks.isDue(isComplete()));
    return stored;
  }

  /**
   * The merged entry.
   *
   * @throws dev.rondo.storage.StoreException TOO_LARGE if several types stay, and do not fit the
   *     memory
   */
  public Entry result() {
    Elements elements = edits.isEmpty() && !tree.isEmpty() ? tree : tree.with(changes());
    if (replaces) {
      return theirs.with(elements);
    }
    if (otherTypes.isEmpty()) {
      return conflict.resolved(type, elements);
    }
    Map<DataType, Elements> byType = new EnumMap<>(otherTypes);
    if (elements instanceof MapElements map) {
      map.requireFitsMemory();
      byType.put(type, map.inMemory());
    }
    ConflictingElements all = ConflictingElements.ofAll(byType);
    return conflict.resolved(all.shownType(), all.simplified());
  }

  /**
   * Applies the difference to this copy as it is now; nothing may have been flushed.
   *
   * @param result the {@link #result}, with elements of one type
   * @return null if the copy has changed so that the difference does not fit
   */
  public @Nullable Entry applyTo(Entry present, Entry result) {
    if (present.type() != type || !(present.elements() instanceof MapElements elements)) {
      return null;
    }
    if (present.version().equals(mine.version())) {
      return result.with(elements.with(changes()));
    }
    // An element that arrived meanwhile, and that the other copy has removed, is not in the
    // changes.
    if (!present.version().covers(mine.version())
        || !present.version().generations().agreeWith(theirs.version().generations())
        || theirs.hasLapsed()
        || present.version().compare(result.version()) != VectorClock.Order.CONCURRENT
        || !mine.version()
            .clock()
            .coversCommon(present.version().clock(), theirs.version().clock())) {
      return null;
    }
    EntryDelta delta =
        new EntryDelta(
            type,
            mine.version(),
            result.version(),
            result.expireAtMillis(),
            result.expiryHybridTime(),
            changes());
    return delta.needsWholeRowAt(present) ? null : delta.mergeInto(present);
  }
}
