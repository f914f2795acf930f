package dev.rondo.server.redis.reply;

import java.io.IOException;
import java.util.Set;

/** A server answered with an error. */
public final class ServerErrorException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Codes of permanent errors. Others, such as LOADING, OOM and TIMEOUT, are transient. */
  private static final Set<String> PERMANENT =
      Set.of(
          "ERR",
          "WRONGTYPE",
          "MOVED",
          "ASK",
          "CROSSSLOT",
          "READONLY",
          "DENIED",
          "NOAUTH",
          "NOPERM",
          "WRONGPASS");

  private final String error;

  /**
   * @param error its text, which begins with a code word
   */
  public ServerErrorException(String error) {
    super(error);
    this.error = error;
  }

  /** With the server's name in the message. */
  public ServerErrorException(String error, ServerAddress server) {
    super(server + ": " + error);
    this.error = error;
  }

  private ServerErrorException(String error, String message) {
    super(message);
    this.error = error;
  }

  /** A state of a server that no retry changes. */
  public static ServerErrorException permanent(String message) {
    return new ServerErrorException("ERR", message);
  }

  /** The first word of the error. */
  public String code() {
    return codeOf(error);
  }

  /** Whether the same request may succeed later. */
  public boolean isTransient() {
    return isTransient(error);
  }

  /** Whether the server has refused the connection, and so has run no request. */
  public boolean isTooManyClients() {
    return error.equals("ERR max number of clients reached");
  }

  /** Whether the key belongs to another master of a cluster. */
  public boolean isRedirection() {
    return codeOf(error).equals("MOVED") || codeOf(error).equals("ASK");
  }

  public static boolean isTransient(String error) {
    return !PERMANENT.contains(codeOf(error));
  }

  /** The first word of an error's text. */
  public static String codeOf(String error) {
    return error.split(" ", 2)[0];
  }
}
