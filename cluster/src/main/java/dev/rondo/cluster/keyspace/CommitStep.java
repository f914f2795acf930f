package dev.rondo.cluster.keyspace;

/**
 * Work that sets or ends the marks of a transaction. It waits neither for marks nor for claims, and
 * runs at the transaction's time.
 *
 * @param nowMillis since 1970
 */
public record CommitStep(long nowMillis, long origin, Transaction<Boolean> work)
    implements Transaction<Boolean> {
  @Override
  public Boolean run(View view) {
    return work.run(view);
  }
}
