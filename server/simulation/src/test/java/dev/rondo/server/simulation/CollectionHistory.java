package dev.rondo.server.simulation;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes a collection's expected contents from its writes alone. An element holds the seen writes
 * that no other seen write or removal of it has superseded. Every entry must match that, whether it
 * came from writes, merges, deltas or hints.
 */
final class CollectionHistory {
  /**
   * A write of a collection.
   *
   * @param base what its writer had seen
   * @param edits what it did; null when it removed everything
   */
  private record Event(Dot dot, RowVersion base, Change.@Nullable Edit edits) {
    boolean isLeased() {
      return LeaseActors.isLease(dot.actor());
    }

    boolean touches(byte[] element) {
      return edits == null
          || edits.edits().keys().stream().anyMatch(key -> Arrays.equals(key, element));
    }
  }

  private final Map<Key, List<Event>> events = new HashMap<>();

  /** A write was applied; only those of collections are kept. */
  void add(Key key, Dot dot, @Nullable Entry before, Change.@Nullable Effect effect) {
    RowVersion base = before == null ? RowVersion.EMPTY : before.version();
    if (effect instanceof Change.Edit edit) {
      of(key).add(new Event(dot, base, edit));
    } else if (events.containsKey(key)) {
      of(key).add(new Event(dot, base, null));
    }
  }

  /** A row was stored without a command: by a merge, a write-back, or a weak rewrite. */
  Runnable stored(Key key, Dot latest, @Nullable Entry before, Entry after) {
    if (!events.containsKey(key)
        || of(key).stream().anyMatch(event -> event.dot().equals(latest))) {
      return () -> {};
    }
    ElementEdits rewritten = new ElementEdits();
    held(after)
        .forEach((element, counters) -> {
          if (counters.contains(latest.counter())) {
            rewritten.add(element);
          }
        });
    return after.version().lastChange() != latest.counter() || after.isTombstone()
        ? () -> {}
        : () -> add(key, latest, before, new Change.Edit(after.type(), rewritten));
  }

  private List<Event> of(Key key) {
    return events.computeIfAbsent(key, _ -> new ArrayList<>());
  }

  void check(Key key, @Nullable Entry copy) {
    if (copy == null || !events.containsKey(key)) {
      return;
    }
    List<Event> seen =
        of(key).stream()
            .filter(event -> copy.version().clock().includes(event.dot()) && !wasLost(key, event))
            .toList();
    // A failed write that a later leaseholder replaced has removed nothing, unless its copy was
    // merged with a weak write.
    List<Event> effective = new ArrayList<>();
    RowVersion version = copy.version();
    for (Event event :
        seen.stream().sorted(Comparator.comparingLong(each -> -each.dot().counter())).toList()) {
      if (!event.isLeased()) {
        effective.add(event);
      } else if (version.changes().counterOf(event.dot().actor()) == event.dot().counter()) {
        effective.add(event);
        version = event.base();
      }
    }
    Map<String, Set<Long>> least = describe(left(effective, seen));
    Map<String, Set<Long>> most = describe(left(effective, effective));
    Map<String, Set<Long>> held = describe(held(copy));
    if (!includes(held, least) || !includes(most, held)) {
      throw new AssertionError(
          "%s holds %s; the writes that it has seen, %s, leave %s"
              .formatted(key, held, copy.version(), most));
    }
  }

  /** The elements that some writes have put, and that none of others has replaced or removed. */
  private static Map<byte[], Set<Long>> left(List<Event> writes, List<Event> others) {
    Map<byte[], Set<Long>> left = new TreeMap<>(Arrays::compareUnsigned);
    for (Event event : writes) {
      if (event.edits() != null) {
        for (byte[] element : event.edits().edits().keys()) {
          boolean holds =
              event.edits().edits().puts(element)
                  && others.stream()
                      .noneMatch(other ->
                          other.base().clock().includes(event.dot()) && other.touches(element));
          if (holds) {
            left.computeIfAbsent(element, _ -> new HashSet<>()).add(event.dot().counter());
          }
        }
      }
    }
    return left;
  }

  private static boolean includes(Map<String, Set<Long>> all, Map<String, Set<Long>> part) {
    return part.entrySet().stream()
        .allMatch(each -> all.getOrDefault(each.getKey(), Set.of()).containsAll(each.getValue()));
  }

  /**
   * Whether a process ended before a write had left it, so that its next run did not know the
   * write.
   */
  private boolean wasLost(Key key, Event event) {
    return !event.isLeased()
        && of(key).stream()
            .filter(later ->
                later.dot().actor() == event.dot().actor()
                    && later.dot().counter() > event.dot().counter())
            .anyMatch(later -> !later.base().clock().includes(event.dot()));
  }

  private static Map<byte[], Set<Long>> held(Entry copy) {
    Map<byte[], Set<Long>> held = new TreeMap<>(Arrays::compareUnsigned);
    if (copy.elements() instanceof MapElements elements) {
      for (int i = 0; i < elements.size(); i++) {
        SingleElement element = elements.element(i);
        Set<Long> counters = new HashSet<>();
        for (int j = 0; j < element.siblings(); j++) {
          counters.add(element.dot(j).counter());
        }
        held.put(elements.key(i), counters);
      }
    }
    return held;
  }

  private static Map<String, Set<Long>> describe(Map<byte[], Set<Long>> elements) {
    Map<String, Set<Long>> described = new TreeMap<>();
    elements.forEach((key, counters) -> described.put(Arrays.toString(key), counters));
    return described;
  }
}
