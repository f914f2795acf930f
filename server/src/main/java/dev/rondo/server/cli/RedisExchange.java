package dev.rondo.server.cli;

import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends a few requests over a new connection and returns the replies. */
final class RedisExchange {
  private RedisExchange() {}

  /**
   * Sends requests one after another.
   *
   * @param tls encrypts the connection; null for none
   * @param requests each as its words
   * @param timeout for connecting, and again for all answers
   * @return an answer to each
   * @throws IOException when there is no connection, no answer in time, or an error among the
   *     answers
   */
  static List<RedisValue> run(
      String host,
      int port,
      @Nullable SslContext tls,
      List<List<String>> requests,
      Duration timeout)
      throws IOException, InterruptedException {
    try (RedisConnection connection = RedisConnection.open(host, port, tls, timeout)) {
      return connection.ask(requests.stream().map(RedisConnection::words).toList());
    }
  }
}
