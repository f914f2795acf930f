package dev.rondo.server.tools.cli;

import dev.rondo.server.redis.client.RedisConnection;
import dev.rondo.server.redis.client.RedisValue;
import dev.rondo.server.redis.client.ServerErrorException;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sends SHARE, UNSHARE or SHARED: as a subcommand of CONFIG, or of SETTINGS if that is disabled.
 */
final class SharedSettingsRequest {
  /** Sends a request to a node. */
  interface Sender {
    RedisValue ask(List<String> request) throws IOException, InterruptedException;
  }

  private SharedSettingsRequest() {}

  static RedisValue ask(Sender node, String subcommand, List<String> arguments)
      throws IOException, InterruptedException {
    try {
      return node.ask(request("CONFIG", subcommand, arguments));
    } catch (ServerErrorException e) {
      if (!String.valueOf(e.getMessage()).contains("unknown command")) {
        throw e;
      }
      return node.ask(request("SETTINGS", subcommand, arguments));
    }
  }

  static Sender over(RedisConnection connection) {
    return request -> connection.ask(List.of(RedisConnection.words(request))).get(0);
  }

  private static List<String> request(String command, String subcommand, List<String> arguments) {
    return Stream.concat(Stream.of(command, subcommand), arguments.stream()).toList();
  }
}
