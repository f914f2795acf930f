package dev.rondo.server.command.replies;

import dev.rondo.cluster.ClusterException;
import dev.rondo.resp.ReplyMemoryException;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.redis.syntax.InvalidValueException;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.WriteOutcome;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns every failure into the text of an error reply: the one place where that is done. */
public final class ErrorReplies {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorReplies.class);

  /**
   * The error for keys of several slots where these are refused: Redis's text, plus the setting
   * that avoids it.
   */
  public static final String CROSS_SLOT =
      "CROSSSLOT Keys in request don't hash to the same slot; cluster-allow-cross-slot yes allows that";

  /** The error for a reply that another node cannot send in one message. */
  public static final String TOO_LONG = "ERR the reply is too long to be carried between nodes";

  /** The reply to a command that uses all keys, in a transaction or script of a cluster. */
  public static String crossSlot(CommandSpec spec) {
    return CROSS_SLOT + " (" + spec + " uses all keys)";
  }

  /** Why a transaction or script of a cluster cannot empty a database; without a code. */
  public static String cannotFlush(CommandSpec spec) {
    return spec.name().toUpperCase(Locale.ROOT)
        + " in a transaction or script needs a cluster in which every node has every key, without regions";
  }

  /** The reply to an EXEC that has changed nothing because of an error. */
  public static String execAbort(String error) {
    return "EXECABORT Transaction discarded because of: " + error.replaceFirst("^ERR ", "");
  }

  private ErrorReplies() {}

  /** A failure as an error reply with the same outcome. */
  public static CommandException replyOf(Throwable failure) {
    return new CommandException(textOf(failure), WriteOutcome.of(failure));
  }

  /**
   * The reply's text, code first. An unexpected failure is a programming error: it is logged, and
   * the client only learns that it happened.
   */
  public static String textOf(Throwable failure) {
    if (failure instanceof CommandException e) {
      return asCString(e.reply());
    }
    if (failure instanceof InvalidValueException e) {
      return String.valueOf(e.getMessage());
    }
    if (failure instanceof ReplyMemoryException) {
      return "OOM " + failure.getMessage();
    }
    if (failure instanceof StoreException e) {
      return textOf(e);
    }
    if (failure instanceof ClusterException e) {
      return switch (e.kind()) {
        case TOO_FEW_REPLICAS -> "ERR " + e.getMessage();
        case OVERLOADED -> "BUSY " + e.getMessage() + ", nothing was done";
        case UNAVAILABLE -> "CLUSTERDOWN " + e.getMessage();
        case TIMEOUT -> "TIMEOUT " + e.getMessage();
      };
    }
    LOG.error("a command failed unexpectedly", failure);
    return "ERR internal error, see the server's log";
  }

  /**
   * Redis formats errors as C strings: an argument quoted in one ends at its first zero byte. What
   * follows the argument, a closing quote, stays.
   */
  private static String asCString(String error) {
    int zero = error.indexOf('\0');
    if (zero < 0) {
      return error;
    }
    int quote = error.lastIndexOf('\'');
    return error.substring(0, zero) + (quote > zero ? error.substring(quote) : "");
  }

  private static String textOf(StoreException e) {
    return switch (e.kind()) {
      // a full disk refuses every write: the store logs that state once
      case DISK_FULL -> "MISCONF Errors writing to disk: " + e.getMessage();
      case IO -> {
        LOG.warn("a write was refused: {}", e.getMessage());
        yield "MISCONF Errors writing to disk: " + e.getMessage();
      }
      case CORRUPT -> {
        LOG.error("unreadable data", e);
        yield "ERR unreadable data: " + e.getMessage();
      }
      case UNREADABLE -> "ERR " + e.getMessage() + ", nothing was done. SET or DEL replaces it";
      case OVERLOADED -> "BUSY " + e.getMessage();
      case LOCKED, CLOSED, TOO_LARGE -> "ERR " + e.getMessage();
    };
  }
}
