package dev.rondo.server.acl;

/** A rule that cannot be applied; the message is Redis's reason. */
public final class RuleException extends Exception {
  private static final long serialVersionUID = 1L;

  private static final String UNCLOSED = "Unmatched parenthesis in selector definition";

  private final String rule;

  RuleException(String rule, String reason) {
    super(reason, null, false, false);
    this.rule = rule;
  }

  /** For a selector whose parenthesis is not closed. */
  static RuleException unclosed(String firstWord) {
    return new RuleException(firstWord, UNCLOSED);
  }

  /** The error message of ACL SETUSER, without the error code. */
  public String inSetUser() {
    return reason().equals(UNCLOSED)
        ? "Unmatched parenthesis in acl selector starting at '%s'.".formatted(rule())
        : "Error in ACL SETUSER modifier '%s': %s".formatted(rule(), reason());
  }

  /** Why, in Redis's words. */
  public String reason() {
    return String.valueOf(getMessage());
  }

  /** The rule without passwords and their hashes. */
  public String rule() {
    return Rules.withoutSecrets(rule);
  }
}
