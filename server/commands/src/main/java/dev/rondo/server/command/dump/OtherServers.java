package dev.rondo.server.command.dump;

import dev.rondo.storage.Completion;
import java.util.List;

/** Sends commands to other servers that speak Redis's protocol. */
@FunctionalInterface
public interface OtherServers {
  /**
   * Sends commands over a connection of their own; returns at once.
   *
   * @param silenceMillis the inactivity timeout
   * @param login commands that have to succeed before the others are sent
   * @param commands the arguments of each command; each must have a one-line reply
   * @param done receives the reply lines, such as {@code +OK}, on any thread; only those of {@code
   *     login} if one of them is an error. If replies are missing, it fails with an {@link
   *     java.io.IOException} that names the failed step in Redis's words: {@code connecting to the
   *     client}
   */
  void send(
      String host,
      int port,
      int silenceMillis,
      List<List<byte[]>> login,
      List<List<byte[]>> commands,
      Completion<List<String>> done);
}
