package dev.rondo.server.command.scripting.functions;

import dev.rondo.server.command.scripting.functions.Catalog.Held;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A catalog as one node knows it. Immutable.
 *
 * <p>Cluster clients send FUNCTION LOAD and DELETE to every node, because in Redis each node has
 * functions of its own. The first node spreads the change, so the others have it already when the
 * same command reaches them. Each node therefore remembers which names were last changed by other
 * nodes alone, and accepts the same change of such a name once more.
 *
 * @param node this node's number
 * @param fromOthers names whose last change came from another node, and was not asked for here
 *     since
 */
record LocalCatalog(Catalog catalog, long node, Set<String> fromOthers) {
  LocalCatalog {
    fromOthers = Set.copyOf(fromOthers);
  }

  /** The state after a local or remote change. */
  LocalCatalog with(Catalog next) {
    Set<String> names = new HashSet<>();
    next.all()
        .forEach((name, held) -> {
          if (isFromOthers(name, held)) {
            names.add(name);
          }
        });
    return new LocalCatalog(next, node, names);
  }

  private boolean isFromOthers(String name, Held held) {
    Held before = catalog.all().get(name);
    boolean isAsBefore =
        before != null
            && (before.stamp().equals(held.stamp())
                || (held.stamp().node() != node && isSame(before.library(), held.library())));
    return isAsBefore ? fromOthers.contains(name) : held.stamp().node() != node;
  }

  private static boolean isSame(@Nullable Library one, @Nullable Library other) {
    if (one == null || other == null) {
      return one == null && other == null;
    }
    return Arrays.equals(one.body(), other.body());
  }

  /** Whether FUNCTION LOAD without REPLACE may add a library of this name with this text. */
  boolean isNew(String name, byte[] body) {
    Library there = catalog.library(name);
    return there == null || (fromOthers.contains(name) && Arrays.equals(there.body(), body));
  }

  /** Whether FUNCTION DELETE may delete a library of this name. */
  boolean isDeletable(String name) {
    return catalog.library(name) != null
        || (catalog.all().containsKey(name) && fromOthers.contains(name));
  }
}
