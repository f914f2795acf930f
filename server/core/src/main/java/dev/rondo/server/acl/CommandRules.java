package dev.rondo.server.acl;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Which commands are allowed. The rules are kept in the order in which they were given, and the
 * last one that concerns a command decides. Immutable, except for a cache of its decisions.
 *
 * <p>A rule is {@code +} or {@code -} and a command, {@code container|subcommand}, {@code
 * command|first-argument} or {@code @category}.
 */
public final class CommandRules {
  static final CommandRules ALL = new CommandRules(true, List.of());
  static final CommandRules NONE = new CommandRules(false, List.of());

  private static final char SEPARATOR = '|';

  private final boolean otherwise;
  private final List<String> rules;
  private final Map<String, Right> decided = new ConcurrentHashMap<>();

  /**
   * What the rules say of one command.
   *
   * @param allowed whether the command is allowed with any arguments
   * @param firstArguments the first arguments with which it is allowed otherwise, in lower case
   */
  private record Right(boolean allowed, Set<String> firstArguments) {}

  /**
   * @param otherwise whether to allow commands that match no rule
   */
  private CommandRules(boolean otherwise, List<String> rules) {
    this.otherwise = otherwise;
    this.rules = List.copyOf(rules);
  }

  /**
   * A copy with one more rule. It overrides earlier rules about the same command, its subcommands
   * or its first arguments, so those are dropped.
   *
   * @param subject what follows the sign
   */
  CommandRules with(boolean allowed, String subject) {
    String lower = subject.toLowerCase(Locale.ROOT);
    List<String> all = new ArrayList<>(rules);
    all.removeIf(rule -> isAbout(rule.substring(1), lower));
    all.add((allowed ? "+" : "-") + lower);
    return new CommandRules(otherwise, all);
  }

  /** Whether {@code name} is {@code container} or {@code container|something}. */
  private static boolean isAbout(String name, String container) {
    return name.startsWith(container)
        && (name.length() == container.length() || name.charAt(container.length()) == SEPARATOR);
  }

  /** Whether everything is allowed, also commands that later versions add. */
  boolean allowAll() {
    return otherwise && rules.isEmpty();
  }

  /**
   * Whether a call is allowed.
   *
   * @param name the full name of the command
   * @param categories of the command and of its container; asked for once
   * @param firstArgument of the call, empty for none
   */
  public boolean allow(String name, Supplier<Set<String>> categories, byte[] firstArgument) {
    Right right = decided.get(name);
    if (right == null) {
      right = decide(name, categories.get());
      decided.put(name, right);
    }
    return right.allowed
        || (!right.firstArguments.isEmpty()
            && right.firstArguments.contains(Text.of(firstArgument).toLowerCase(Locale.ROOT)));
  }

  private Right decide(String name, Set<String> categories) {
    boolean allowed = otherwise;
    Set<String> firstArguments = new HashSet<>();
    for (String rule : rules) {
      String subject = rule.substring(1);
      boolean concerns =
          subject.startsWith("@")
              ? categories.contains(subject.substring(1))
              : isAbout(name, subject);
      if (concerns) {
        allowed = rule.startsWith("+");
        firstArguments.clear();
      } else if (isAbout(subject, name)) {
        firstArguments.add(subject.substring(name.length() + 1));
      }
    }
    return new Right(allowed, Set.copyOf(firstArguments));
  }

  /** The rules as ACL LIST shows them. */
  @Override
  public String toString() {
    return (otherwise ? "+@all" : "-@all") + (rules.isEmpty() ? "" : " " + String.join(" ", rules));
  }
}
