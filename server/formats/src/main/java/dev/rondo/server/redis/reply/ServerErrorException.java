package dev.rondo.server.redis.reply;

import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
  private final transient @Nullable Key key;

  /**
   * @param error its text, which begins with a code word
   */
  public ServerErrorException(String error) {
    this(error, error, null);
  }

  /** With the server's name in the message. */
  public ServerErrorException(String error, ServerAddress server) {
    this(error, server + ": " + error, null);
  }

  private ServerErrorException(String error, String message, @Nullable Key key) {
    super(message);
    this.error = error;
    this.key = key;
  }

  /** A state of a server that no retry changes. */
  public static ServerErrorException permanent(String message) {
    return new ServerErrorException("ERR", message, null);
  }

  /** A server permanently refuses to return a key. The message has only the key's digest. */
  public static ServerErrorException unreadable(
      Key key, ServerAddress server, @Nullable String why) {
    return new ServerErrorException(
        "ERR", "key %s of %s cannot be read: %s".formatted(key, server, why), key);
  }

  /** The key that is {@link #unreadable}; null for other errors. */
  public @Nullable Key key() {
    return key;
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

  /** Whether the server runs, but reaches too few other nodes. */
  public boolean isClusterDown() {
    return isClusterDown(error);
  }

  public static boolean isClusterDown(String error) {
    return codeOf(error).equals("CLUSTERDOWN");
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
