package dev.rondo.server.command.scripting.functions;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.scripting.functions.Catalog.Found;
import dev.rondo.server.command.scripting.functions.Catalog.Held;
import dev.rondo.server.metadata.Stamp;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** A change to the libraries that can be committed or applied to a draft; see {@link Libraries}. */
public final class CatalogEdit {
  /** The maximum total size of all library sources, in bytes. */
  static final long MAX_BYTES = 16L << 20;

  static final int MAX_LIBRARIES = 1000;

  /** What RESTORE does with the libraries that exist (Redis command page FUNCTION RESTORE). */
  public enum Policy {
    /** The existing libraries are deleted. */
    FLUSH,
    /** The existing libraries stay; a new library with an existing name is an error. */
    APPEND,
    /** The existing libraries stay, unless a new one has the same name. */
    REPLACE
  }

  /** Transforms a node's catalog; each stamp is later than the one before. */
  private interface Effect {
    Catalog on(LocalCatalog known, Supplier<Stamp> stamps);
  }

  private final Effect effect;

  private CatalogEdit(Effect effect) {
    this.effect = effect;
  }

  /**
   * Makes the change.
   *
   * @throws CommandException when it cannot be made
   */
  LocalCatalog on(LocalCatalog known, Supplier<Stamp> stamps) {
    return known.with(effect.on(known, stamps));
  }

  /**
   * Adds a library.
   *
   * @param replace whether it may replace a library of the same name
   */
  public static CatalogEdit load(Library library, boolean replace) {
    return new CatalogEdit((known, stamps) -> {
      if (!replace) {
        requireNew(library.name(), library.body(), known);
      }
      return checked(add(known.catalog(), library, stamps));
    });
  }

  /**
   * Checks whether a library can be added.
   *
   * @throws CommandException when there is one of that name
   */
  static void requireNew(String name, byte[] body, LocalCatalog known) {
    if (!known.isNew(name, body)) {
      throw alreadyExists("Library '%s'".formatted(name));
    }
  }

  /** Deletes a library. */
  public static CatalogEdit delete(String name) {
    return new CatalogEdit((known, stamps) -> {
      if (!known.isDeletable(name)) {
        throw CommandException.refusal("ERR Library not found");
      }
      return known.catalog().with(name, new Held(stamps.get(), null));
    });
  }

  /** Deletes all. */
  public static CatalogEdit flush() {
    return new CatalogEdit((known, stamps) -> known.catalog().flushedAt(stamps.get()));
  }

  /** Adds libraries, all or none of them. */
  public static CatalogEdit restore(List<Library> libraries, Policy policy) {
    return new CatalogEdit((known, stamps) -> {
      Set<String> names = new HashSet<>();
      for (Library library : libraries) {
        if (!names.add(library.name())) {
          throw alreadyExists("Library '%s'".formatted(library.name()));
        }
      }
      Catalog result =
          policy == Policy.FLUSH ? known.catalog().flushedAt(stamps.get()) : known.catalog();
      for (Library library : libraries) {
        if (policy == Policy.APPEND && !known.isNew(library.name(), library.body())) {
          throw alreadyExists("Library " + library.name());
        }
        result = add(result, library, stamps);
      }
      return checked(result);
    });
  }

  private static Catalog add(Catalog catalog, Library library, Supplier<Stamp> stamps) {
    for (Library.Function function : library.functions()) {
      Found other = catalog.function(function.name());
      if (other != null && !other.library().name().equals(library.name())) {
        throw alreadyExists("Function " + function.name());
      }
    }
    return catalog.with(library.name(), new Held(stamps.get(), library));
  }

  private static CommandException alreadyExists(String what) {
    return CommandException.refusal("ERR %s already exists".formatted(what));
  }

  private static Catalog checked(Catalog catalog) {
    List<Library> all = catalog.libraries();
    long bytes = all.stream().mapToLong(library -> library.body().length).sum();
    if (all.size() > MAX_LIBRARIES || bytes > MAX_BYTES) {
      throw CommandException.refusal(
          "ERR too many libraries: the limit is %d libraries of %d bytes in total"
              .formatted(MAX_LIBRARIES, MAX_BYTES));
    }
    return catalog;
  }
}
