package dev.rondo.cluster.keyspace;

import dev.rondo.storage.Done;

/**
 * Work that sets or ends the marks of a transaction. It waits neither for marks nor for claims, and
 * runs at the transaction's time.
 *
 * @param nowMillis since 1970
 */
public record CommitStep(long nowMillis, long origin, Transaction<Done> work)
    implements Transaction<Done> {
  @Override
  public Done run(View view) {
    return work.run(view);
  }
}
