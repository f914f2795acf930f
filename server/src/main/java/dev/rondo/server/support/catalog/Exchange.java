package dev.rondo.server.support.catalog;

/** Sends a node's catalog to the other nodes. */
@FunctionalInterface
public interface Exchange {
  /** There are no other nodes. */
  Exchange ALONE = (catalog, done) -> done.run();

  /**
   * Sends the node's catalog to all other live nodes.
   *
   * @param done runs once, on any thread, when each has merged it or failed
   */
  void show(byte[] catalog, Runnable done);
}
