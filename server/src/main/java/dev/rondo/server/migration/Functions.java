package dev.rondo.server.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;

/** Copies libraries of functions, which Redis has since 7.0. */
final class Functions {
  private static final String NAME = "functions";

  private Functions() {}

  /**
   * Copies all libraries.
   *
   * @param keepsOthers whether to keep libraries that the source does not have
   */
  static void copy(Server source, Server target, boolean keepsOthers, Problems problems)
      throws IOException {
    if (!source.info().isAtLeast(7, 0)) {
      return;
    }
    boolean isEmpty = source.connections().get(0).call("FUNCTION", "LIST").items().isEmpty();
    if (!target.info().isAtLeast(7, 0)) {
      if (!isEmpty) {
        problems.refused(NAME, "the target is older than Redis 7.0, which has functions");
      }
      return;
    }
    restore(
        source.connections().get(0).call("FUNCTION", "DUMP").bytes(),
        target,
        keepsOthers,
        problems);
  }

  /**
   * Loads libraries.
   *
   * @param payload as FUNCTION DUMP gives it
   */
  static void restore(byte[] payload, Server target, boolean keepsOthers, Problems problems)
      throws IOException {
    for (RespConnection connection : target.connections()) {
      connection.send(
          "FUNCTION".getBytes(UTF_8),
          "RESTORE".getBytes(UTF_8),
          payload,
          (keepsOthers ? "REPLACE" : "FLUSH").getBytes(UTF_8));
      connection.flush();
      if (connection.read() instanceof Reply.Failure failure) {
        if (ServerErrorException.isTransient(failure.message())) {
          throw new ServerErrorException(failure.message());
        }
        problems.refused(NAME, failure.message());
      }
    }
  }
}
