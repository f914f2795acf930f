package dev.rondo.server.command.sort;

import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.lists.ListItems;
import dev.rondo.server.command.sortedsets.SortedSet;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.WorkMemory;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Sorts the items of one key for a query, reading other keys through a transaction. */
final class Sorting {
  /** A key of a pattern is in two sets, and has a row and a lock in the transaction. */
  private static final int ELEMENTS_PER_KEY = 4;

  /** A value to sort by, and the item it belongs to. */
  @SuppressWarnings("ArrayRecordComponent") // compared by the comparators below only
  private record Weighted(byte[] item, double number, byte @Nullable [] text) {}

  /** Items with equal numbers are ordered by their bytes, so that the order is always the same. */
  private static final Comparator<Weighted> BY_NUMBER =
      // Adding 0.0 makes -0.0 compare equal to 0.0.
      Comparator.comparingDouble((Weighted weighted) -> weighted.number + 0.0)
          .thenComparing(Weighted::item, Arrays::compareUnsigned);

  /** Items without a sort value come first. */
  private static final Comparator<Weighted> BY_TEXT =
      (one, other) -> {
        if (one.text == null || other.text == null) {
          return Boolean.compare(one.text != null, other.text != null);
        }
        return Arrays.compareUnsigned(one.text, other.text);
      };

  private final SortQuery query;
  private final int database;
  private final Transaction.View view;

  Sorting(SortQuery query, int database, Transaction.View view) {
    this.query = query;
    this.database = database;
    this.view = view;
  }

  /**
   * The items of an entry in their natural order: a sorted set's by score, a set's by bytes.
   *
   * @throws CommandException WRONGTYPE when it is not a list, set or sorted set
   */
  static List<byte[]> items(@Nullable Entry entry) {
    List<byte[]> items = new ArrayList<>();
    if (entry == null) {
      return items;
    }
    if (entry.type() != DataType.STRING && entry.shownElements() instanceof MapElements all) {
      all.requireFitsMemory();
    }
    switch (entry.type()) {
      case LIST -> {
        ListItems list = ListItems.of(entry);
        for (int i = 0; i < list.size(); i++) {
          items.add(WorkMemory.kept(list.get(i)));
        }
      }
      case SET -> {
        MapElements set = (MapElements) entry.shownElements();
        for (int i = 0; i < set.size(); i++) {
          items.add(WorkMemory.kept(set.key(i)));
        }
      }
      case SORTED_SET -> {
        SortedSet set = SortedSet.of(entry);
        for (int i = 0; i < set.size(); i++) {
          items.add(WorkMemory.kept(set.member(i)));
        }
      }
      default -> throw CommandException.wrongType();
    }
    return items;
  }

  /** The keys that must be read to sort an entry. */
  static Set<Key> keys(SortQuery query, int database, @Nullable Entry entry) {
    Set<Key> keys = new LinkedHashSet<>();
    boolean namesKeys = query.patterns().stream().anyMatch(SortPattern::hasStar);
    for (byte[] item : namesKeys ? items(entry) : List.<byte[]>of()) {
      for (SortPattern pattern : query.patterns()) {
        Key key = pattern.key(database, item);
        if (key != null && keys.add(key)) {
          WorkMemory.current().addElements(ELEMENTS_PER_KEY, key.bytes().length);
        }
      }
    }
    return keys;
  }

  /** The values to return or store; an empty one means that a GET pattern found nothing. */
  List<Optional<byte[]>> sorted(@Nullable Entry entry) {
    List<byte[]> items = limited(ordered(entry));
    List<Optional<byte[]>> answer = new ArrayList<>();
    for (byte[] item : items) {
      if (query.get().isEmpty()) {
        answer.add(Optional.of(item));
      }
      for (SortPattern pattern : query.get()) {
        answer.add(Optional.ofNullable(value(pattern, item)));
      }
    }
    return answer;
  }

  private List<byte[]> ordered(@Nullable Entry entry) {
    List<byte[]> items = items(entry);
    if (query.keepsOrder()) {
      boolean hasOrder = entry != null && entry.type() != DataType.SET;
      // A set is unordered, so DESC affects it only with STORE, which uses byte order.
      if (query.descending() && (hasOrder || query.isStored())) {
        Collections.reverse(items);
      }
      return items;
    }
    List<Weighted> weighted = new ArrayList<>(items.size());
    items.forEach(item -> weighted.add(weighted(item)));
    Comparator<Weighted> order = query.alphabetic() ? BY_TEXT : BY_NUMBER;
    weighted.sort(query.descending() ? order.reversed() : order);
    return weighted.stream().map(Weighted::item).toList();
  }

  private Weighted weighted(byte[] item) {
    SortPattern by = query.by();
    byte[] text = by == null ? item : value(by, item);
    if (query.alphabetic() || text == null) {
      return new Weighted(item, 0, text);
    }
    OptionalDouble number = Numbers.parseWeight(text);
    if (number.isEmpty()) {
      throw CommandException.refusal("ERR One or more scores can't be converted into double");
    }
    return new Weighted(item, number.getAsDouble(), text);
  }

  private byte @Nullable [] value(SortPattern pattern, byte[] item) {
    Key key = pattern.key(database, item);
    byte[] value = pattern.value(item, key == null ? null : view.lookUp(key), view.nowMillis());
    WorkMemory.current().addElements(1, value == null ? 0 : value.length);
    return value;
  }

  private List<byte[]> limited(List<byte[]> items) {
    int size = items.size();
    int from = Math.clamp(query.offset(), 0, size);
    int count = query.count() < 0 ? size : (int) Math.min(query.count(), size);
    return items.subList(from, Math.min(size, from + count));
  }
}
