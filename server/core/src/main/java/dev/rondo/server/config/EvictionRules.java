package dev.rondo.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Some {@link EvictionRule}s as text: of databases {@code 1 limit=100mb policy=allkeys-lru}, of
 * patterns {@code cache:* policy=allkeys-lru sess:* policy=noeviction}.
 */
final class EvictionRules extends SubjectRules<EvictionRule> {
  private static final String LIMIT = "limit=";
  private static final String POLICY = "policy=";
  private static final ValueType<EvictionPolicy> POLICIES =
      ValueTypes.choice(List.of(EvictionPolicy.values()));

  private final boolean ofDatabases;

  /**
   * @param ofDatabases whether the rules are about databases; otherwise about patterns of keys,
   *     which have no limits of their own
   */
  EvictionRules(boolean ofDatabases) {
    super(ofDatabases ? "database" : "pattern");
    this.ofDatabases = ofDatabases;
  }

  @Override
  boolean isChoice(String word) {
    String lower = word.toLowerCase(Locale.ROOT);
    return lower.startsWith(LIMIT) || lower.startsWith(POLICY);
  }

  @Override
  EvictionRule rule(String about, List<String> choices) throws InvalidSettingException {
    if (ofDatabases && !about.matches("[0-9]{1,2}")) {
      throw new InvalidSettingException("'%s' is not a database number".formatted(about));
    }
    long maxBytes = 0;
    EvictionPolicy policy = null;
    for (String word : choices) {
      if (word.toLowerCase(Locale.ROOT).startsWith(POLICY)) {
        policy =
            POLICIES.parse(List.of(word.substring(POLICY.length())), EvictionPolicy.NOEVICTION);
      } else if (ofDatabases) {
        maxBytes = MemorySize.parse(word.substring(LIMIT.length()));
      } else {
        throw new InvalidSettingException("a database can have a limit, a pattern cannot");
      }
    }
    if (maxBytes == 0 && policy == null) {
      throw new InvalidSettingException("'%s' needs %s".formatted(about, needed()));
    }
    return new EvictionRule(about, maxBytes, policy);
  }

  private String needed() {
    return ofDatabases ? "limit=<bytes>, policy=<policy> or both" : "policy=<policy>";
  }

  @Override
  List<String> words(EvictionRule rule) {
    List<String> words = new ArrayList<>(List.of(rule.subject()));
    if (rule.maxBytes() > 0) {
      words.add(LIMIT + MemorySize.format(rule.maxBytes()));
    }
    EvictionPolicy policy = rule.policy();
    if (policy != null) {
      words.add(POLICY + POLICIES.format(policy));
    }
    return words;
  }

  @Override
  public String allowed() {
    return ofDatabases
        ? "\"\" | <database> limit=<bytes> policy=<policy> ..., at most " + MAX_RULES
        : "\"\" | <pattern> policy=<policy> ..., at most " + MAX_RULES;
  }
}
