package dev.rondo.server.metadata;

import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.storage.bytes.SplitMix;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An immutable set of metadata. {@link #merge} is commutative, associative and idempotent. */
public final class Items {
  public static final Items EMPTY = new Items(Map.of());

  private final Map<Namespace, SortedMap<String, Item>> namespaces;

  private Items(Map<Namespace, SortedMap<String, Item>> namespaces) {
    this.namespaces = namespaces;
  }

  /** The items of a namespace, with tombstones, by ascending key. */
  public SortedMap<String, Item> in(Namespace namespace) {
    return namespaces.getOrDefault(namespace, Collections.emptySortedMap());
  }

  /** Returns these items without the other namespaces. */
  public Items only(Predicate<Namespace> isWanted) {
    Map<Namespace, SortedMap<String, Item>> kept = new HashMap<>(namespaces);
    kept.keySet().removeIf(isWanted.negate());
    return new Items(kept);
  }

  /**
   * Returns what a node keeps when it joins a cluster. Its shared settings end, and its users and
   * functions stay without its deletions.
   *
   * @param stamp for these items; lower than every stamp in that cluster
   */
  Items yielding(Stamp stamp) {
    Items kept = EMPTY;
    for (Namespace namespace : namespaces.keySet()) {
      Map<String, Item> items = new HashMap<>(in(namespace));
      switch (namespace) {
        case USERS, FUNCTIONS -> {
          items.values().removeIf(item -> item.text() == null);
          items.replaceAll((_, item) -> Item.of(stamp, item.text()));
        }
        case SETTINGS -> items.replaceAll((_, _) -> Item.of(stamp, null));
        case STATES, TRANSIENT_SETTINGS, USER_VERSIONS -> items.clear();
        case NAMES, EVENTS, COMMANDS, CREDENTIAL_HISTORY, CONFIGURED_USERS -> {} // only records
      }
      kept = kept.merge(namespace, items);
    }
    return kept;
  }

  /** The {@link Namespace#USER_VERSIONS} of a user. Their keys are its name, a space and a node. */
  public Map<String, Item> versionsOf(String user) {
    return in(Namespace.USER_VERSIONS).subMap(user + " ", user + "!");
  }

  /** Drops the versions of users whose tombstones were dropped. Only for a node's whole copy. */
  Items withoutOrphans() {
    Map<String, Item> versions = new HashMap<>(in(Namespace.USER_VERSIONS));
    return versions.keySet().removeIf(key -> !in(Namespace.USERS).containsKey(key.split(" ", 2)[0]))
        ? only(namespace -> namespace != Namespace.USER_VERSIONS)
            .merge(Namespace.USER_VERSIONS, versions)
        : this;
  }

  public boolean isEmpty() {
    return namespaces.isEmpty();
  }

  /** Keeps the later item of each key. Returns this instance if nothing changes. */
  public Items merge(Items other) {
    Items merged = this;
    for (Namespace namespace : other.namespaces.keySet()) {
      merged = merged.merge(namespace, other.in(namespace));
    }
    return merged;
  }

  /** As {@link #merge(Items)}, for one namespace. */
  public Items merge(Namespace namespace, Map<String, Item> others) {
    SortedMap<String, Item> merged = new TreeMap<>(in(namespace));
    others.forEach((key, item) ->
        merged.merge(key, item, (own, other) -> other.stamp().isAfter(own.stamp()) ? other : own));
    trim(namespace, merged);
    if (merged.equals(in(namespace))) {
      return this;
    }
    Map<Namespace, SortedMap<String, Item>> all = new HashMap<>(namespaces);
    all.put(namespace, Collections.unmodifiableSortedMap(merged));
    return new Items(all);
  }

  private static void trim(Namespace namespace, Map<String, Item> items) {
    Item flush = items.get(Namespace.FLUSH_KEY);
    if (namespace == Namespace.FUNCTIONS && flush != null) {
      items.values().removeIf(item -> flush.stamp().isAfter(item.stamp()));
    }
    if (items.size() > namespace.limit()) {
      items.entrySet().stream()
          .filter(each -> namespace.mayDrop(each.getKey(), each.getValue()))
          .sorted(Map.Entry.comparingByValue(Comparator.comparing(Item::stamp).reversed()))
          .skip(namespace.limit())
          .map(Map.Entry::getKey)
          .toList()
          .forEach(items::remove);
    }
  }

  /** Eight bytes for each namespace, which are equal if the namespaces are. */
  public byte[] digest() {
    FieldWriter digest = new FieldWriter();
    Stream.of(Namespace.values()).forEach(namespace -> digest.i64(hash(namespace)));
    return digest.done();
  }

  /** A key and a stamp identify a value, so large values need no hashing. */
  private long hash(Namespace namespace) {
    long hash = 0;
    for (Map.Entry<String, Item> each : in(namespace).entrySet()) {
      hash = SplitMix.mix(hash + each.getKey().hashCode());
      hash = SplitMix.mix(hash + each.getValue().time());
      hash = SplitMix.mix(hash + each.getValue().node());
    }
    return hash;
  }

  /** Returns the namespaces that a {@link #digest} covers, and in which it differs. */
  public Items differingFrom(byte[] digest) {
    FieldReader theirs = new FieldReader(digest);
    Set<Namespace> differing = EnumSet.noneOf(Namespace.class);
    for (Namespace namespace : Namespace.values()) {
      if (theirs.remaining() >= Long.BYTES && theirs.i64() != hash(namespace)) {
        differing.add(namespace);
      }
    }
    return only(differing::contains);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Items items && namespaces.equals(items.namespaces);
  }

  @Override
  public int hashCode() {
    return namespaces.hashCode();
  }
}
