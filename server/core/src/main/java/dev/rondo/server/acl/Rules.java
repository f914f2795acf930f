package dev.rondo.server.acl;

import java.util.ArrayList;
import java.util.List;

/** The syntax of ACL rules, without their meaning. */
final class Rules {
  private static final String PASSWORDS = "><#!";

  private Rules() {}

  /**
   * Joins the words of each selector, which is in parentheses and may have several.
   *
   * @throws RuleException when a parenthesis is not closed; its rule is the first word
   */
  static List<String> joined(List<String> words) throws RuleException {
    List<String> rules = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      String first = words.get(i);
      StringBuilder rule = new StringBuilder(first);
      while (first.startsWith("(") && rule.charAt(rule.length() - 1) != ')') {
        if (++i == words.size()) {
          throw RuleException.unclosed(first);
        }
        rule.append(' ').append(words.get(i));
      }
      rules.add(rule.toString());
    }
    return rules;
  }

  /** The words of a line. */
  static List<String> words(String line) {
    return List.of(line.stripLeading().split("\\s+"));
  }

  /** A rule with its passwords and hashes redacted; only their prefix characters remain. */
  static String withoutSecrets(String rule) {
    StringBuilder shown = new StringBuilder();
    for (String word : rule.split(" ", -1)) {
      int sign = word.startsWith("(") ? 1 : 0;
      boolean isSecret = word.length() > sign && PASSWORDS.indexOf(word.charAt(sign)) >= 0;
      shown
          .append(shown.isEmpty() ? "" : " ")
          .append(isSecret ? word.substring(0, sign + 1) + "(redacted)" : word);
    }
    return shown.toString();
  }
}
