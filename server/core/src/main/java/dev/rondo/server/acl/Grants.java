package dev.rondo.server.acl;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a user is granted, in parts that are revoked and merged independently. Immutable.
 *
 * @param parts the rules of each, as ACL LIST shows them
 */
record Grants(Map<Part, List<String>> parts) {
  static final String NOPASS = "nopass";
  private static final Set<String> WILDCARDS = Set.of("~*", "&*");

  /** In the order of a user's rules. The names are stored. */
  enum Part {
    FLAGS,
    PASSWORDS,
    KEYS,
    CHANNELS,
    COMMANDS,
    SELECTORS
  }

  static Grants of(User user) {
    Selector own = user.selectors().getFirst();
    return new Grants(
        Map.of(
            Part.FLAGS, words((user.enabled() ? "on " : "") + user.payloadCheck()),
            Part.PASSWORDS,
                user.noPassword()
                    ? List.of(NOPASS)
                    : user.passwords().stream().map(hash -> "#" + hash).toList(),
            Part.KEYS, words(own.keyRules()),
            Part.CHANNELS, words(own.channelRules()),
            Part.COMMANDS, words(own.commands().toString()),
            Part.SELECTORS,
                user.selectors().stream().skip(1).map(each -> "(" + each + ")").toList()));
  }

  private static List<String> words(String rules) {
    return rules.isEmpty() ? List.of() : Rules.words(rules);
  }

  List<String> get(Part part) {
    return Objects.requireNonNull(parts.get(part));
  }

  Grants with(Part part, List<String> rules) {
    Map<Part, List<String>> changed = new EnumMap<>(parts);
    changed.put(part, rules);
    return new Grants(changed);
  }

  /** Keeps of one part only what another definition grants too. */
  Grants limitedTo(Grants limit, Part part) {
    List<String> own = get(part);
    List<String> allowed = limit.get(part);
    if (part == Part.COMMANDS) {
      return with(part, commandsOfBoth(own, allowed));
    }
    if (own.stream().anyMatch(WILDCARDS::contains)) {
      return with(part, allowed);
    }
    return allowed.stream().anyMatch(WILDCARDS::contains)
        ? this
        : with(part, own.stream().filter(allowed::contains).toList());
  }

  /** Grants nothing that neither of the two grants. */
  Grants union(Grants other) {
    Map<Part, List<String>> all = new EnumMap<>(Part.class);
    for (Part part : Part.values()) {
      all.put(
          part,
          part == Part.COMMANDS
              ? commandsOfEither(get(part), other.get(part))
              : union(get(part), other.get(part)));
    }
    return new Grants(all);
  }

  private static List<String> union(List<String> one, List<String> other) {
    List<String> all = Stream.concat(one.stream(), other.stream()).distinct().toList();
    return all.stream().anyMatch(WILDCARDS::contains)
        ? all.stream().filter(WILDCARDS::contains).toList()
        : all.stream().filter(rule -> all.size() == 1 || !rule.equals(NOPASS)).toList();
  }

  /**
   * Categories overlap, so after the rules that both begin with, a denial wins unless both make the
   * same exception.
   */
  private static List<String> commandsOfBoth(List<String> own, List<String> limit) {
    int common = commonPrefix(own, limit);
    List<String> rest = limit.subList(common, limit.size());
    List<String> both = new ArrayList<>(own.subList(0, common));
    own.stream()
        .skip(common)
        .filter(rule -> isDenial(rule) || rest.contains(rule) || rest.contains("+@all"))
        .forEach(both::add);
    both.addAll(
        rest.stream().filter(rule -> isDenial(rule) && !enforces(both, rule, rest)).toList());
    return both;
  }

  /** Whether some rules have a denial of a limit, with no exception that the limit lacks. */
  private static boolean enforces(List<String> rules, String denial, List<String> limit) {
    List<String> exceptions = limit.subList(limit.lastIndexOf(denial), limit.size());
    return rules.contains(denial)
        && rules.stream()
            .skip(rules.lastIndexOf(denial))
            .allMatch(rule -> isDenial(rule) || exceptions.contains(rule));
  }

  /**
   * The last rule about a command decides, so any suffix of the other's rules decides as the other
   * does.
   */
  private static List<String> commandsOfEither(List<String> one, List<String> other) {
    return Stream.concat(
            one.stream(), other.stream().skip(commonPrefix(one, other)).dropWhile(Grants::isDenial))
        .toList();
  }

  private static int commonPrefix(List<String> one, List<String> other) {
    int first = Arrays.mismatch(one.toArray(), other.toArray());
    return first < 0 ? one.size() : first;
  }

  private static boolean isDenial(String rule) {
    return rule.startsWith("-");
  }

  /** The rules that give a new user these grants. */
  String rules() {
    return Stream.of(Part.values())
        .flatMap(part -> get(part).stream())
        .collect(Collectors.joining(" ", "resetchannels ", ""));
  }
}
