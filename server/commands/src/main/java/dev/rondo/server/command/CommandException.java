package dev.rondo.server.command;

import dev.rondo.cluster.data.keyspace.RefusedException;
import dev.rondo.storage.WriteOutcome;
import java.util.Locale;

/**
 * An error reply. The message is the whole reply, its code first: {@code "ERR syntax error"}. Has
 * no stack trace, because it is a reply and not a programming error.
 */
public final class CommandException extends RefusedException {
  private static final long serialVersionUID = 1L;

  private final WriteOutcome outcome;
  private final boolean isLimit;

  /** An error that reports another failure, or that follows an effect of its command. */
  public CommandException(String reply, WriteOutcome outcome) {
    this(reply, outcome, false);
  }

  private CommandException(String reply, WriteOutcome outcome, boolean isLimit) {
    super(reply);
    this.outcome = outcome;
    this.isLimit = isLimit;
  }

  @Override
  public WriteOutcome outcome() {
    return outcome;
  }

  /** The error of a command that has changed nothing, and may therefore run again. */
  public static CommandException refusal(String reply) {
    return new CommandException(reply, WriteOutcome.NOT_APPLIED);
  }

  /** A refusal for a limit that Redis does not have. It aborts a MULTI or script as a whole. */
  public static CommandException limit(String reply) {
    return new CommandException(reply, WriteOutcome.NOT_APPLIED, true);
  }

  /** Whether this error was created by {@link #limit}. */
  public boolean isLimit() {
    return isLimit;
  }

  /** The reply, its code first, without the leading dash. */
  public String reply() {
    return String.valueOf(getMessage());
  }

  /** The first word, which in RESP names the kind of an error. */
  public String code() {
    return reply().split(" ", 2)[0];
  }

  public static CommandException syntaxError() {
    return refusal("ERR syntax error");
  }

  public static CommandException wrongType() {
    return refusal("WRONGTYPE Operation against a key holding the wrong kind of value");
  }

  public static CommandException noSuchKey() {
    return refusal("ERR no such key");
  }

  public static CommandException outOfRange(String what) {
    return refusal("ERR " + what + " is out of range");
  }

  /** The error for an invalid expiry time. */
  public static CommandException invalidExpire(String command) {
    return refusal("ERR invalid expire time in '" + command + "' command");
  }

  /** The error for a subcommand with extra or unknown arguments. */
  public static CommandException subcommandSyntax(String container, byte[] subcommand) {
    return refusal(
        "ERR unknown subcommand or wrong number of arguments for '"
            + Bytes.text(subcommand)
            + "'. Try "
            + container.toUpperCase(Locale.ROOT)
            + " HELP.");
  }

  public static CommandException wrongArity(String command) {
    return refusal("ERR wrong number of arguments for '" + command + "' command");
  }
}
