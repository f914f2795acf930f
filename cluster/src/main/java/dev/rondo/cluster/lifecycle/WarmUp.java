package dev.rondo.cluster.lifecycle;

/**
 * Makes a node that has just started fast enough to coordinate slots. Java loads and compiles code
 * when it is first used, which would delay the first thousands of requests.
 */
@FunctionalInterface
public interface WarmUp {
  /** For a process that needs none. */
  WarmUp NONE = () -> true;

  /** Whether it has ended, successfully or not. The first call begins it; no call waits. */
  boolean isOver();

  /** Ends it soon, if it runs, because the node is needed; does not wait. */
  default void abandon() {}
}
