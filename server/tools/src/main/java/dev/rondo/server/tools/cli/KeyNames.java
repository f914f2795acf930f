package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.doctor.KeyText;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.storage.key.Key;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** How a tool prints keys: as digests, like the log, unless the operator asks for whole keys. */
final class KeyNames {
  private static final String OPTION = "--whole-keys";

  @Option(
      names = OPTION,
      description = "Prints whole keys instead of their digests. A key may contain a session id.")
  private boolean isWhole;

  String of(byte[] key) {
    return isWhole ? KeyText.of(key) : Key.digest(key);
  }

  /** The database and the name, in the format of {@link Key#toString}. */
  String of(Key key) {
    return key.database() + "/" + of(key.bytes());
  }

  /** The message of a tool's failure, followed by the key that caused it if that was asked for. */
  static String messageOf(Throwable failure, CommandLine.ParseResult tool) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      Key key = each instanceof ServerErrorException error ? error.key() : null;
      if (key != null) {
        return tool.hasMatchedOption(OPTION)
            ? "%s. The key is %s".formatted(failure.getMessage(), KeyText.of(key.bytes()))
            : "%s. %s shows the key".formatted(failure.getMessage(), OPTION);
      }
    }
    return String.valueOf(failure.getMessage());
  }
}
