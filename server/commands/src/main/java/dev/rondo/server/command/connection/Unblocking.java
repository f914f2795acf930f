package dev.rondo.server.command.connection;

/** Ends the wait of a client in a blocking command. */
@FunctionalInterface
public interface Unblocking {
  /**
   * Ends a wait.
   *
   * @param withError whether the client gets an error; otherwise its reply is that of a timeout
   * @return whether the client was waiting
   */
  boolean unblock(long clientId, boolean withError);
}
