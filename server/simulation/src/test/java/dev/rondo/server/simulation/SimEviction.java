package dev.rondo.server.simulation;

import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.node.Node;
import dev.rondo.server.config.EvictionPolicy;
import dev.rondo.server.keyspace.eviction.Limits;
import dev.rondo.server.keyspace.eviction.MaxMemory;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.HybridClock;
import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGenerator;

/** The product's eviction in one run of a node. It neither refuses nor delays clients' writes. */
final class SimEviction implements MaxMemory.Effects {
  private static final int TICK_MILLIS = 100;

  private final MaxMemory maxMemory;
  private final Scheduler scheduler;
  private int evicted;

  SimEviction(
      Node node,
      Store store,
      Scheduler scheduler,
      InstantSource clock,
      HybridClock hybridClock,
      RandomGenerator random) {
    this.scheduler = scheduler;
    MaxMemory.Tuning tuning = new MaxMemory.Tuning(() -> 5, () -> 10, () -> 1);
    this.maxMemory =
        new MaxMemory(
            store,
            node.keyspace().forEviction(),
            node.keyspace()::evicts,
            tuning,
            this,
            clock,
            hybridClock,
            random);
    tick();
  }

  private void tick() {
    var _ = scheduler.schedule(TICK_MILLIS, this::tick);
    maxMemory.tick();
  }

  /** Sets {@code maxmemory}, or removes the limit for 0. LFU policies are not deterministic. */
  void limit(long bytes, EvictionPolicy policy) {
    maxMemory.enforce(new Limits(1, bytes, policy, List.of(), List.of()));
  }

  int evictedKeys() {
    return evicted;
  }

  @Override
  public void evicted() {
    evicted++;
  }

  @Override
  public void holdsBack(boolean anything) {
    // clients do not wait here
  }
}
