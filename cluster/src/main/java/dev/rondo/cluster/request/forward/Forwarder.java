package dev.rondo.cluster.request.forward;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.Completion;

/** Sends a client's command to another node. Thread-safe. */
public interface Forwarder {
  /**
   * Runs a command on a node.
   *
   * @param to another node, never this one
   * @param command as the server module encodes it
   * @param done receives the reply, as the other node's server module encodes it; fails with a
   *     {@link dev.rondo.cluster.ClusterException}: UNAVAILABLE or OVERLOADED when the command was
   *     certainly not run, TIMEOUT when it may have been
   */
  void forward(NodeId to, byte[] command, Completion<byte[]> done);

  /**
   * Forwards a transaction or script, which may take long. Unlike {@link #forward}, it fails as
   * soon as the node is suspected.
   */
  default void forwardLong(NodeId to, byte[] command, Completion<byte[]> done) {
    forward(to, command, done);
  }

  /**
   * Forwards a command that only reads, with the results of {@link #forward}.
   *
   * @param slow runs at most once, before {@code done}, if the reply takes longer than usual
   */
  default void forwardRead(NodeId to, byte[] command, Runnable slow, Completion<byte[]> done) {
    forward(to, command, done);
  }
}
