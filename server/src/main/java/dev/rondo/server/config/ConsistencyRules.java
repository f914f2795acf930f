package dev.rondo.server.config;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.config.consistency.ConsistencyRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Some {@link ConsistencyRule}s as text: {@code sess:* read=one write=quorum cart:* read=all}. */
final class ConsistencyRules extends SubjectRules<ConsistencyRule> {
  private static final String READ = "read=";
  private static final String WRITE = "write=";

  private static final String DELETION = "deletion=";
  private static final String FINAL = DELETION + "final";
  private static final String MERGE = DELETION + "merge";

  private final String subject;
  private final boolean isAboutKeys;

  /**
   * @param subject what a rule is about, for messages
   */
  ConsistencyRules(String subject, boolean isAboutKeys) {
    super(subject);
    this.subject = subject;
    this.isAboutKeys = isAboutKeys;
  }

  @Override
  boolean isChoice(String word) {
    String lower = word.toLowerCase(Locale.ROOT);
    return lower.startsWith(READ)
        || lower.startsWith(WRITE)
        || (isAboutKeys && lower.startsWith(DELETION));
  }

  @Override
  ConsistencyRule rule(String about, List<String> choices) throws InvalidSettingException {
    ConsistencyChoice choice = ConsistencyChoice.NONE;
    Boolean isFinal = null;
    for (String word : choices) {
      String lower = word.toLowerCase(Locale.ROOT);
      if (!lower.startsWith(DELETION)) {
        choice = with(choice, word);
      } else if (isFinal == null && (lower.equals(FINAL) || lower.equals(MERGE))) {
        isFinal = lower.equals(FINAL);
      } else {
        throw new InvalidSettingException(
            "'%s' takes either %s or %s".formatted(about, FINAL, MERGE));
      }
    }
    if (choice.equals(ConsistencyChoice.NONE) && isFinal == null) {
      throw new InvalidSettingException(
          "'%s' needs read=<level>, write=<level> or both".formatted(about));
    }
    return new ConsistencyRule(about, choice, isFinal);
  }

  private static ConsistencyChoice with(ConsistencyChoice choice, String word)
      throws InvalidSettingException {
    boolean read = word.toLowerCase(Locale.ROOT).startsWith(READ);
    Level level;
    try {
      level = Level.parse(word.substring(read ? READ.length() : WRITE.length()));
    } catch (IllegalArgumentException e) {
      throw new InvalidSettingException("'%s' names no consistency level".formatted(word));
    }
    if ((read ? choice.read() : choice.write()) != null) {
      throw new InvalidSettingException("'%s' sets a level twice".formatted(word));
    }
    return read ? choice.withRead(level) : choice.withWrite(level);
  }

  @Override
  List<String> words(ConsistencyRule rule) {
    List<String> words = new ArrayList<>(List.of(rule.subject()));
    Level read = rule.choice().read();
    Level write = rule.choice().write();
    if (read != null) {
      words.add(READ + read.toString().toLowerCase(Locale.ROOT));
    }
    if (write != null) {
      words.add(WRITE + write.toString().toLowerCase(Locale.ROOT));
    }
    if (rule.hasFinalDeletion() != null) {
      words.add(rule.hasFinalDeletion() ? FINAL : MERGE);
    }
    return words;
  }

  @Override
  public String allowed() {
    return "\"\" | <%s> read=<level> write=<level>%s ..., at most %d"
        .formatted(subject, isAboutKeys ? " deletion=final|merge" : "", MAX_RULES);
  }
}
