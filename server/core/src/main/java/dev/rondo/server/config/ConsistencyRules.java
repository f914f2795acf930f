package dev.rondo.server.config;

import dev.rondo.cluster.Level;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.config.consistency.ConsistencyRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Some {@link ConsistencyRule}s as text: {@code sess:* read=one write=quorum cart:* read=all}. */
final class ConsistencyRules extends SubjectRules<ConsistencyRule> {
  private static final String READ = "read=";
  private static final String WRITE = "write=";

  private static final MergeChoice DELETION = new MergeChoice("deletion=", "final", "merge");
  private static final MergeChoice COUNTER = new MergeChoice("counter=", "sum", "latest");

  /** A choice between two ways in which regions merge a key. */
  private record MergeChoice(String prefix, String on, String off) {
    boolean isIn(String word) {
      return word.toLowerCase(Locale.ROOT).startsWith(prefix);
    }

    /** Whether the words choose the first way; null if they choose none. */
    @Nullable Boolean of(String about, List<String> words) throws InvalidSettingException {
      List<String> own = words.stream().filter(this::isIn).toList();
      if (own.isEmpty()) {
        return null;
      }
      boolean isOn = own.getFirst().equalsIgnoreCase(word(true));
      if (own.size() > 1 || !own.getFirst().equalsIgnoreCase(word(isOn))) {
        throw new InvalidSettingException(
            "'%s' takes either %s or %s".formatted(about, word(true), word(false)));
      }
      return isOn;
    }

    String word(boolean isOn) {
      return prefix + (isOn ? on : off);
    }
  }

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
        || (isAboutKeys && (DELETION.isIn(word) || COUNTER.isIn(word)));
  }

  @Override
  ConsistencyRule rule(String about, List<String> choices) throws InvalidSettingException {
    ConsistencyChoice choice = ConsistencyChoice.NONE;
    for (String word : choices) {
      if (!DELETION.isIn(word) && !COUNTER.isIn(word)) {
        choice = with(choice, word);
      }
    }
    Boolean isFinal = DELETION.of(about, choices);
    Boolean sums = COUNTER.of(about, choices);
    if (choice.equals(ConsistencyChoice.NONE) && isFinal == null && sums == null) {
      throw new InvalidSettingException(
          "'%s' needs read=<level>, write=<level> or both".formatted(about));
    }
    return new ConsistencyRule(about, choice, isFinal, sums);
  }

  private static ConsistencyChoice with(ConsistencyChoice choice, String word)
      throws InvalidSettingException {
    boolean read = word.toLowerCase(Locale.ROOT).startsWith(READ);
    Level level;
    try {
      level = Level.parse(word.substring(read ? READ.length() : WRITE.length()));
    } catch (IllegalArgumentException _) {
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
      words.add(DELETION.word(rule.hasFinalDeletion()));
    }
    if (rule.sumsCounters() != null) {
      words.add(COUNTER.word(rule.sumsCounters()));
    }
    return words;
  }

  @Override
  public String allowed() {
    return "\"\" | <%s> read=<level> write=<level>%s ..., at most %d"
        .formatted(
            subject, isAboutKeys ? " deletion=final|merge counter=sum|latest" : "", MAX_RULES);
  }
}
