package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.rdb.FunctionPayload;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.RedisConnection;
import dev.rondo.server.tools.client.Server;
import dev.rondo.server.tools.client.ServerInfo;
import java.io.IOException;
import java.util.List;

/** Copies libraries of functions, which Redis has since 7.0. */
final class Functions {
  private static final String NAME = "functions";

  private Functions() {}

  /** Copies all libraries. Only a copy of everything deletes those that the source lacks. */
  static void copy(Server source, Job job) throws IOException {
    try (Server target = Server.openWhole(job.target())) {
      copy(
          source,
          target,
          job.extraKeys().areKept() || !job.selection().isEverything(),
          job.problems());
    }
  }

  private static void copy(Server source, Server target, boolean keepsOthers, Problems problems)
      throws IOException {
    if (!source.info().isAtLeast(7, 0)) {
      return;
    }
    RedisConnection from = source.connection(0, 0);
    RedisValue list = ask(from, "LIST");
    if (list instanceof RedisValue.Failure refusal) {
      String why =
          "the source does not show its functions, so none were copied: " + refusal.message();
      if (ServerInfo.ask(from).text("number_of_libraries").matches("[1-9]\\d*")) {
        problems.refused(NAME, why);
      } else {
        problems.warn(why);
      }
      return;
    }
    boolean isEmpty = list.items().isEmpty();
    if (!target.info().isAtLeast(7, 0)) {
      if (!isEmpty) {
        problems.refused(NAME, "the target is older than Redis 7.0, which has functions");
      }
      return;
    }
    if (isEmpty
        && (keepsOthers || ask(target.connection(0, 0), "LIST") instanceof RedisValue.Failure)) {
      return;
    }
    RedisValue dump =
        isEmpty ? new RedisValue.Text(FunctionPayload.dump(List.of())) : ask(from, "DUMP");
    if (dump instanceof RedisValue.Failure refusal) {
      problems.refused(NAME, refusal.message());
    } else {
      restore(dump.bytes(), target, keepsOthers, problems);
    }
  }

  /** Returns a permanent refusal as a reply: managed services remove or forbid FUNCTION. */
  private static RedisValue ask(RedisConnection server, String subcommand) throws IOException {
    server.send("FUNCTION", subcommand);
    server.flush();
    RedisValue reply = server.read();
    return reply instanceof RedisValue.Failure failure
            && ServerErrorException.isTransient(failure.message())
        ? reply.orThrow()
        : reply;
  }

  /**
   * Loads libraries.
   *
   * @param payload as FUNCTION DUMP gives it
   */
  static void restore(byte[] payload, Server target, boolean keepsOthers, Problems problems)
      throws IOException {
    for (int master = 0; master < target.masters(); master++) {
      RedisConnection connection = target.connection(master, 0);
      connection.send(
          "FUNCTION".getBytes(UTF_8),
          "RESTORE".getBytes(UTF_8),
          payload,
          (keepsOthers ? "REPLACE" : "FLUSH").getBytes(UTF_8));
      connection.flush();
      if (connection.read() instanceof RedisValue.Failure failure) {
        if (ServerErrorException.isTransient(failure.message())) {
          throw new ServerErrorException(failure.message());
        }
        problems.refused(NAME, failure.message());
      }
    }
  }
}
