package dev.rondo.server.config;

import java.util.ArrayList;
import java.util.List;

/**
 * A list of rules as text, each with a subject and its choices: {@code sess:* read=one write=quorum
 * cart:* read=all}. A word that is not a choice begins the next rule. Further lines in a file add
 * rules at the end.
 *
 * @param <R> a rule
 */
abstract class SubjectRules<R> implements ValueType<List<R>> {
  static final int MAX_RULES = 64;

  private final String subject;

  /**
   * @param subject what a rule is about, for messages
   */
  SubjectRules(String subject) {
    this.subject = subject;
  }

  /** Whether a word is a choice, and not a subject. */
  abstract boolean isChoice(String word);

  /** The rule with these choices for a subject. */
  abstract R rule(String about, List<String> choices) throws InvalidSettingException;

  /** A rule as text: its subject, and its choices. */
  abstract List<String> words(R rule);

  @Override
  public final List<R> parse(List<String> words, List<R> current) throws InvalidSettingException {
    return parseAgain(words, List.of());
  }

  @Override
  public final List<R> parseAgain(List<String> words, List<R> previous)
      throws InvalidSettingException {
    if (words.isEmpty() || words.equals(List.of(""))) {
      return List.of();
    }
    List<R> rules = new ArrayList<>(previous);
    int at = 0;
    while (at < words.size()) {
      String about = words.get(at++);
      if (isChoice(about) || about.isBlank() || about.indexOf(' ') >= 0) {
        throw new InvalidSettingException("a rule begins with a " + subject + " without blanks");
      }
      int choices = at;
      while (at < words.size() && isChoice(words.get(at))) {
        at++;
      }
      rules.add(rule(about, words.subList(choices, at)));
    }
    if (rules.size() > MAX_RULES) {
      throw new InvalidSettingException("at most " + MAX_RULES + " rules");
    }
    return List.copyOf(rules);
  }

  @Override
  public final String format(List<R> value) {
    return String.join(" ", value.stream().flatMap(rule -> words(rule).stream()).toList());
  }

  @Override
  public final List<List<String>> fileLines(List<R> value) {
    return value.isEmpty() ? List.of(List.of("")) : value.stream().map(this::words).toList();
  }

  @Override
  public final boolean takesManyWords() {
    return true;
  }
}
