package dev.rondo.server.command.connection;

import dev.rondo.server.command.CommandException;

/** Validates client names and library attributes, which CLIENT LIST separates by spaces. */
final class ClientAttribute {
  private static final String REFUSED = " cannot contain spaces, newlines or special characters.";

  /** Small, because a connection keeps three such texts, which no account covers. */
  private static final int MAX_BYTES = 4096;

  private ClientAttribute() {}

  /** Checks a connection's name. */
  static String name(String text) {
    return check("Client names", text);
  }

  /**
   * Checks that a text is printable and without blanks; it may be empty.
   *
   * @param what the attribute's name in the error message
   */
  static String check(String what, String text) {
    if (!text.chars().allMatch(c -> c >= '!' && c <= '~')) {
      throw CommandException.refusal("ERR " + what + REFUSED);
    }
    if (text.length() > MAX_BYTES) {
      throw CommandException.refusal("ERR " + what + " can have at most 4 KB");
    }
    return text;
  }
}
