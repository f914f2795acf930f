package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.ServerAddress;
import java.util.List;
import java.util.stream.IntStream;

/** Which server a client sends a request to. */
public interface Routes extends AutoCloseable {
  ServerAddress serverFor(int client, byte[] key);

  /** Whether a client should stay connected to a server. */
  boolean uses(int client, ServerAddress server);

  /** A client's connection has failed. */
  default void failed(int client, ServerAddress server) {}

  /** Whether MOVED and ASK are followed; otherwise they are errors. */
  default boolean followsRedirections() {
    return false;
  }

  @Override
  default void close() {}

  /** Spreads clients over servers. One whose connection fails continues at the next server. */
  static Routes plain(List<ServerAddress> servers, int clients) {
    int[] current = IntStream.range(0, clients).map(client -> client % servers.size()).toArray();
    return new Routes() {
      @Override
      public ServerAddress serverFor(int client, byte[] key) {
        return servers.get(current[client]);
      }

      @Override
      public boolean uses(int client, ServerAddress server) {
        return servers.get(current[client]).equals(server);
      }

      @Override
      public void failed(int client, ServerAddress server) {
        current[client] = (current[client] + 1) % servers.size();
      }
    };
  }
}
