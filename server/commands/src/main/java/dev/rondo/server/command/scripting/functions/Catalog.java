package dev.rondo.server.command.scripting.functions;

import dev.rondo.server.metadata.Item;
import dev.rondo.server.metadata.Items;
import dev.rondo.server.metadata.Namespace;
import dev.rondo.server.metadata.Stamp;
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
 * All libraries, and tombstones of deleted ones: an immutable, decoded view of their metadata.
 *
 * <p>When two nodes load libraries with the same function at once, the function is the later
 * library's; the earlier library keeps its others.
 */
public final class Catalog {
  static final Catalog EMPTY = new Catalog(Items.EMPTY, new TreeMap<>());

  /**
   * The latest change of a library.
   *
   * @param library null when it was deleted
   */
  record Held(Stamp stamp, @Nullable Library library) {}

  /** A function and its library. */
  public record Found(Library library, Library.Function function) {}

  private final Items items;
  private final SortedMap<String, Held> byName;
  private final Map<String, Found> functions;

  private Catalog(Items items, SortedMap<String, Held> byName) {
    this.items = items;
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

  /** Returns the catalog of other metadata. Only changed libraries are decoded. */
  Catalog updatedTo(Items metadata) {
    SortedMap<String, Held> all = new TreeMap<>();
    metadata.in(Namespace.FUNCTIONS).forEach((name, item) -> all.put(name, decoded(name, item)));
    all.remove(Namespace.FLUSH_KEY);
    return new Catalog(metadata.only(Namespace.FUNCTIONS::equals), all);
  }

  private Held decoded(String name, Item item) {
    Held known = byName.get(name);
    if (known != null && known.stamp().equals(item.stamp())) {
      return known;
    }
    String text = item.text();
    return new Held(item.stamp(), text == null ? null : LibraryCodec.decode(name, text));
  }

  Items items() {
    return items;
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
    Library library = held.library();
    Item item = Item.of(held.stamp(), library == null ? null : LibraryCodec.encode(library));
    return updatedTo(items.merge(Namespace.FUNCTIONS, Map.of(name, item)));
  }

  /** A copy without the entries that are older than a flush. */
  Catalog flushedAt(Stamp stamp) {
    return with(Namespace.FLUSH_KEY, new Held(stamp, null));
  }

  /** The latest of all stamps. */
  Stamp latest() {
    return items.in(Namespace.FUNCTIONS).values().stream()
        .map(Item::stamp)
        .max(Comparator.naturalOrder())
        .orElse(Stamp.NEVER);
  }
}
