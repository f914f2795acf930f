package dev.rondo.cluster.forward;

import dev.rondo.cluster.keyspace.Fence;
import dev.rondo.storage.Completion;
import java.util.List;

/**
 * Runs commands that other nodes send through a {@link Forwarder}; implemented by the server
 * module.
 */
@FunctionalInterface
public interface ForwardHandler {
  /**
   * Runs a command on this node, or fails with a {@link MovedException}.
   *
   * @param command as the other node's server module encoded it; to be checked
   * @param timeoutMillis how long the other node waits
   * @param lateMillis how much longer than usual the command was on its way
   * @param fence of the command, if it writes
   * @param done receives the reply for the other node
   */
  void run(
      byte[] command, int timeoutMillis, long lateMillis, Fence fence, Completion<byte[]> done);

  /** Some commands run next; see {@link dev.rondo.storage.store.Store#prefetch}. */
  default void prefetch(List<byte[]> commands) {}
}
