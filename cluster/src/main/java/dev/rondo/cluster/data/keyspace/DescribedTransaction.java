package dev.rondo.cluster.data.keyspace;

import org.jspecify.annotations.Nullable;

/** A {@link Transaction} that wraps other work and carries its attributes as fields. */
public record DescribedTransaction<T extends @Nullable Object>(
    Transaction<T> work,
    Transaction.Kind kind,
    long origin,
    @Nullable RetryGuard retryGuard,
    WriteOrder.@Nullable Turn turn,
    KeyLocks.@Nullable KeyLock lock,
    Fence fence)
    implements Transaction<T> {
  @Override
  public T run(Transaction.View view) {
    return work.run(view);
  }

  @Override
  public boolean isRestartable() {
    return work.isRestartable();
  }
}
