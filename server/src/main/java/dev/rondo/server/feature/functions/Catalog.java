package dev.rondo.server.feature.functions;

import dev.rondo.server.support.catalog.Stamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All libraries, and tombstones of deleted ones: an immutable value. {@link #merge} is commutative,
 * associative and idempotent.
 *
 * <p>When two nodes load libraries with the same function at once, the function is the later
 * library's; the earlier library keeps its others.
 */
public final class Catalog {
  /** The maximum number of tombstones; the oldest are dropped. */
  static final int MAX_TOMBSTONES = 10_000;

  static final Catalog EMPTY = new Catalog(Stamp.NEVER, new TreeMap<>());

  /**
   * The latest change of a library.
   *
   * @param library null when it was deleted
   */
  record Held(Stamp stamp, @Nullable Library library) {}

  /** A function and its library. */
  public record Found(Library library, Library.Function function) {}

  private final Stamp flushed;
  private final SortedMap<String, Held> byName;
  private final Map<String, Found> functions;

  private Catalog(Stamp flushed, SortedMap<String, Held> byName) {
    this.flushed = flushed;
    this.byName = byName;
    this.functions = functionsOf(byName.values());
  }

  private static Map<String, Found> functionsOf(Collection<Held> all) {
    List<Held> inOrder = new ArrayList<>(all);
    inOrder.sort(Comparator.comparing(Held::stamp));
    Map<String, Found> functions = new HashMap<>();
    for (Held held : inOrder) {
      Library library = held.library();
      if (library != null) {
        library.functions().forEach(each -> functions.put(each.key(), new Found(library, each)));
      }
    }
    return functions;
  }

  /** Creates a catalog, omitting entries that are not newer than the flush. */
  static Catalog of(Stamp flushed, Map<String, Held> all) {
    SortedMap<String, Held> kept = new TreeMap<>();
    all.forEach(
        (name, held) -> {
          if (held.stamp().isAfter(flushed)) {
            kept.put(name, held);
          }
        });
    forgetTombstones(kept);
    return new Catalog(flushed, kept);
  }

  private static void forgetTombstones(SortedMap<String, Held> kept) {
    List<Map.Entry<String, Held>> tombstones =
        new ArrayList<>(
            kept.entrySet().stream().filter(each -> each.getValue().library() == null).toList());
    tombstones.sort(Comparator.comparing(each -> each.getValue().stamp()));
    for (int i = 0; i < tombstones.size() - MAX_TOMBSTONES; i++) {
      kept.remove(tombstones.get(i).getKey());
    }
  }

  Stamp flushed() {
    return flushed;
  }

  /** All libraries and tombstones, by name in ascending order. */
  SortedMap<String, Held> all() {
    return byName;
  }

  /** The libraries, by name in ascending order. */
  public List<Library> libraries() {
    return byName.values().stream()
        .flatMap(held -> Optional.ofNullable(held.library()).stream())
        .toList();
  }

  /** The library of a name, in exactly this case. */
  @Nullable Library library(String name) {
    Held held = byName.get(name);
    return held == null ? null : held.library();
  }

  /** The function of a name, in any case. */
  public @Nullable Found function(String name) {
    return functions.get(name.toLowerCase(Locale.ROOT));
  }

  /** A copy with this entry for a name. */
  Catalog with(String name, Held held) {
    Map<String, Held> all = new HashMap<>(byName);
    all.put(name, held);
    return of(flushed, all);
  }

  /** A copy without the entries that are older than a flush. */
  Catalog flushedAt(Stamp stamp) {
    return of(stamp, Map.of());
  }

  /**
   * Merges two catalogs: the latest change of each name wins, and a flush removes older entries.
   */
  Catalog merge(Catalog other) {
    Map<String, Held> all = new HashMap<>(byName);
    other.byName.forEach(
        (name, theirs) ->
            all.merge(name, theirs, (one, two) -> two.stamp().isAfter(one.stamp()) ? two : one));
    return of(flushed.isAfter(other.flushed) ? flushed : other.flushed, all);
  }

  /** The latest of all stamps. */
  Stamp latest() {
    return byName.values().stream()
        .map(Held::stamp)
        .max(Comparator.naturalOrder())
        .filter(stamp -> stamp.isAfter(flushed))
        .orElse(flushed);
  }
}
