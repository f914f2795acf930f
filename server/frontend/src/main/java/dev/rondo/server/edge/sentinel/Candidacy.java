package dev.rondo.server.edge.sentinel;

/** This node among those that clients can be sent to. Thread-safe. */
public interface Candidacy {
  /** How well this node can serve clients. */
  enum Fitness {
    /** The node cannot write, or is in a minority. Its view of the other nodes is unreliable. */
    CUT_OFF,
    /** The node serves, but is catching up or stopping. */
    SERVING,
    /** The node is in full service. */
    READY
  }

  Fitness fitness();

  /** The nodes that clients of this node can be sent to. */
  Masters masters();

  /** Called while clients rely on the master that they were given. */
  default void isReliedOn() {}

  /** Notifies all nodes that they may send clients here, or with port 0, that they must not. */
  void offer(int sentinelPort);
}
