package dev.rondo.server.metadata;

/** Sends metadata to the other nodes. */
@FunctionalInterface
public interface Exchange {
  /** There are no other nodes. */
  Exchange ALONE = (_, done) -> done.run();

  /**
   * Sends items to all other live nodes.
   *
   * @param done runs once, on any thread, when each has merged them or failed
   */
  void show(Items items, Runnable done);
}
