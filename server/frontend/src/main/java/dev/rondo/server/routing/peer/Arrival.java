package dev.rondo.server.routing.peer;

import dev.rondo.cluster.data.keyspace.Fence;

/**
 * When a forwarded request arrived, and how long its sender waits.
 *
 * @param lateMillis how much longer than usual the request took to arrive
 * @param origin names the changes of a client with NOLOOP; otherwise 0
 */
public record Arrival(long millis, int timeoutMillis, long lateMillis, Fence fence, long origin) {
  public long deadlineMillis() {
    return millis + timeoutMillis;
  }
}
