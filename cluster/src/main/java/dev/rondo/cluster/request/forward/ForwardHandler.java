package dev.rondo.cluster.request.forward;

import dev.rondo.cluster.data.keyspace.Fence;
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
   * @param command the command as the other node's server module encoded it; not yet validated
   * @param timeoutMillis how long the other node waits
   * @param lateMillis how much longer than usual the command was in transit
   * @param fence the fence that the command must check if it writes
   * @param done receives the reply for the other node
   */
  void run(
      byte[] command, int timeoutMillis, long lateMillis, Fence fence, Completion<byte[]> done);

  /** Announces the commands that run next; see {@link dev.rondo.storage.store.Store#prefetch}. */
  default void prefetch(List<byte[]> commands) {}
}
