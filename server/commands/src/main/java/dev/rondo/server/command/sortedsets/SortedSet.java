package dev.rondo.server.command.sortedsets;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.TypeChecks;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.Scores;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The sorted set an entry holds, for reading. A rank is a place in the order of scores, from 0 for
 * the lowest; among equal scores the members' bytes decide. Looking up costs O(log n).
 */
public final class SortedSet {
  /** The empty sorted set, which represents a missing key. */
  public static final SortedSet EMPTY = new SortedSet(null);

  private final @Nullable MapElements elements;
  private MapElements.@Nullable Ranked order;

  private SortedSet(@Nullable MapElements elements) {
    this.elements = elements;
  }

  /**
   * The sorted set of an entry; the empty one for no entry.
   *
   * @throws CommandException WRONGTYPE when it holds something else
   */
  public static SortedSet of(@Nullable Entry entry) {
    return entry == null
        ? EMPTY
        : new SortedSet(TypeChecks.collectionOrNull(entry, DataType.SORTED_SET));
  }

  /** How many members there are. */
  public int size() {
    return elements == null ? 0 : elements.size();
  }

  /** The approximate size in memory. */
  long weightBytes() {
    return elements == null ? 0 : elements.weightBytes();
  }

  public boolean isEmpty() {
    return size() == 0;
  }

  /** The member of a rank; must not be changed. */
  public byte[] member(int rank) {
    return order().key(rank);
  }

  /** The score of a rank. */
  public double score(int rank) {
    return Scores.decode(value(rank));
  }

  /** The score of a rank as {@link Scores} writes it; must not be changed. */
  byte[] value(int rank) {
    return order().value(rank);
  }

  /** The member of a rank with its score. */
  public ScoredMember scored(int rank) {
    return new ScoredMember(member(rank), score(rank));
  }

  /** The score of a member, if it exists. */
  public OptionalDouble scoreOf(byte[] member) {
    byte[] value = elements == null ? null : elements.get(member);
    return value == null ? OptionalDouble.empty() : OptionalDouble.of(Scores.decode(value));
  }

  public boolean contains(byte[] member) {
    return elements != null && elements.contains(member);
  }

  /** The rank of a member, if it exists. */
  public OptionalInt rankOf(byte[] member) {
    byte[] value = elements == null ? null : elements.get(member);
    return value == null ? OptionalInt.empty() : OptionalInt.of(order().rankOf(member, value));
  }

  /** The lowest rank whose score is not below a number; the size when there is none. */
  public int firstRankFrom(double score) {
    return isEmpty() ? 0 : order().rankOf(new byte[0], Scores.encode(score));
  }

  /** The lowest rank whose score is above a number; the size when there is none. */
  int firstRankAbove(double score) {
    return score == Double.POSITIVE_INFINITY ? size() : firstRankFrom(Math.nextUp(score));
  }

  /**
   * The lowest rank that satisfies the predicate, or the size if none does. All higher ranks must
   * satisfy it too.
   */
  int firstRank(IntPredicate isTrue) {
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isTrue.test(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** The underlying elements; null if the set is empty. */
  @Nullable MapElements elementsOrNull() {
    return elements;
  }

  /** Edits that remove a span. */
  ElementEdits removing(RankSpan span) {
    ElementEdits edits = new ElementEdits();
    for (int rank = span.from(); rank < span.toExclusive(); rank++) {
      edits.remove(member(rank));
    }
    return edits;
  }

  /** Edits that put members. */
  public static ElementEdits putting(List<ScoredMember> members) {
    ElementEdits edits = new ElementEdits();
    for (ScoredMember scored : members) {
      edits.put(scored.member(), Scores.encode(scored.score()));
    }
    return edits;
  }

  /**
   * Replaces a key of any type by a sorted set of the given members, or deletes it when there are
   * none. The result is the number of members.
   *
   * @param event the keyspace notification when there are members
   */
  public static Update<Integer> storing(ElementEdits members, KeyEvent event) {
    int size = members.size();
    return Update.ofVersion((_, _) ->
        size == 0
            ? Change.delete(0)
            : Change.putCollection(size, DataType.SORTED_SET, members).as(event));
  }

  private MapElements.Ranked order() {
    MapElements.Ranked known = order;
    if (known == null) {
      if (elements == null) {
        throw new IndexOutOfBoundsException("an empty sorted set has no ranks");
      }
      known = elements.ranked();
      order = known;
    }
    return known;
  }

  /** Replies with an array that has an item for the score of each member after the key. */
  public static void readScores(Invocation call, BiConsumer<OptionalDouble, ReplyWriter> item) {
    call.read(
        call.key(1),
        (entry, out) -> {
          SortedSet set = of(entry);
          out.array(call.argumentCount() - 2);
          for (int i = 2; i < call.argumentCount(); i++) {
            item.accept(set.scoreOf(call.argument(i)), out);
          }
        });
  }
}
