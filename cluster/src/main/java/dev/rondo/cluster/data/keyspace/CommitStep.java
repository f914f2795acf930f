package dev.rondo.cluster.data.keyspace;

import dev.rondo.storage.Done;

/**
 * Work that sets or ends the write intents of a transaction. It waits neither for intents nor for
 * locks, and runs at the transaction's time.
 *
 * @param nowMillis the transaction's time, in milliseconds since 1970
 */
public record CommitStep(long nowMillis, long origin, Transaction<Done> work)
    implements Transaction<Done> {
  @Override
  public Done run(View view) {
    return work.run(view);
  }
}
