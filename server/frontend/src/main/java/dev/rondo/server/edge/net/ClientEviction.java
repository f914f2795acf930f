package dev.rondo.server.edge.net;

import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.ClientMemory;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disconnects the clients with the most waiting data when the limit for all clients is reached, as
 * Redis does at its {@code maxmemory-clients}.
 */
final class ClientEviction {
  private static final Logger LOG = LoggerFactory.getLogger(ClientEviction.class);
  private static final long MB = 1L << 20;

  /** Clients with less waiting data than this are not disconnected. */
  private static final long MIN_BYTES = 64L << 10;

  private record Holder(ClientConnection connection, long bytes) {}

  private ClientEviction() {}

  /** Disconnects clients until a quarter of the memory is free. */
  static void makeRoom(Sessions sessions, Runnable whenEvicted) {
    ClientMemory memory = sessions.memory();
    // one thread at a time: the next one sees what the first has freed
    synchronized (memory) {
      // requests that are received or running free their memory by themselves
      long passingBytes =
          sessions.all().stream().mapToLong(each -> each.connection().requestBytes()).sum();
      long excessBytes = memory.heldBytes() - passingBytes - memory.maxBytes() / 4 * 3;
      if (excessBytes <= 0) {
        return;
      }
      // So do scripts, reads and the requests of other nodes, which no connection lists. The state
      // of connections has at most half of the limit, so clients that hold less than a quarter are
      // not the cause.
      List<Holder> holders = holders(sessions);
      excessBytes =
          Math.min(
              excessBytes, holders.stream().mapToLong(Holder::bytes).sum() - memory.maxBytes() / 4);
      for (Holder holder : holders) {
        if (excessBytes <= 0 || holder.bytes < MIN_BYTES) {
          return;
        }
        LOG.warn(
            "client {} is disconnected: {} MB of replies and requests wait for it, and node-memory"
                + " leaves {} MB for those of all clients",
            holder.connection.remoteAddress(),
            holder.bytes / MB,
            memory.maxBytes() / MB);
        whenEvicted.run();
        holder.connection.closeNow();
        excessBytes -= holder.bytes;
      }
    }
  }

  /** The clients that stay connected, the largest first. */
  private static List<Holder> holders(Sessions sessions) {
    return sessions.all().stream()
        .filter(session -> !session.closing())
        .map(each -> new Holder(each.connection(), heldBytes(each)))
        .sorted(Comparator.comparingLong(Holder::bytes).reversed())
        .toList();
  }

  private static long heldBytes(Session session) {
    ClientConnection connection = session.connection();
    return connection.outputBufferBytes()
        + connection.queryBufferBytes()
        + connection.transactionBytes();
  }
}
