package dev.rondo.cluster.data.keyspace;

import dev.rondo.storage.version.RowVersion;

/**
 * How many nodes have a version of a key.
 *
 * @param count the nodes that answered and have seen all of {@code version}; 0 when too few
 *     answered to know the newest version
 * @param version the version that was looked for; empty when it is not known
 */
public record Copies(int count, RowVersion version) {
  /** The count is not known. */
  public static final Copies UNKNOWN = new Copies(0, RowVersion.EMPTY);
}
