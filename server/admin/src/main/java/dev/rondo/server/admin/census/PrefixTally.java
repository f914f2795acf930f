package dev.rondo.server.admin.census;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.admin.census.Prefixes.Count;
import dev.rondo.server.admin.census.Prefixes.Group;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Groups keys by prefix. A prefix must reveal no session id, so it consists of short words that end
 * with a separator, and several keys share it. Not thread-safe.
 */
final class PrefixTally {
  /** More different words after one prefix are names, of users or tenants for example. */
  static final int MAX_SHOWN_BRANCHES = 20;

  // Beyond these limits no new word is added. So a prefix has all its keys, or is not listed.
  static final int MAX_BRANCHES = 1000;
  static final int MAX_PREFIXES = 10_000;

  private static final int MIN_KEYS = 3;
  private static final int MAX_PREFIX_BYTES = 100;

  /** A shown prefix has this share of its database's keys or bytes; ids rarely begin alike. */
  private static final double SHOWN_SHARE = 1e-3;

  /** A node reports much smaller groups, because they add up with those of other nodes. */
  private static final double REPORTED_SHARE = SHOWN_SHARE / 20;

  private static final Pattern WORD =
      Pattern.compile(
          """
          \\G(?:
            # a word in lower case, in upper case or in camel case
            \\{? (?=[A-Za-z]{3,15}[^A-Za-z]) (?:[A-Z]++|(?:[A-Z]?[a-z]{2,}+)++) \\}? (?:::|[-:_./|])
            # s: and app2: need the colon, because base64 ids contain the other separators
          | \\{? (?:[A-Za-z]{1,2}|[a-z]{1,9}\\d{1,2}) \\}? :
            # the version in Django's keys
          | ^:\\d{1,2}:
          )\
          """,
          Pattern.COMMENTS);

  /** The keys with one prefix, including those of its branches. */
  private static final class Branch {
    final Map<String, Branch> branches = new HashMap<>();
    Count small = Count.NONE;
    Count large = Count.NONE;

    boolean has(double share, Branch whole) {
      Count own = small.plus(large);
      Count all = whole.small.plus(whole.large);
      return own.keys() >= share * all.keys() || own.bytes() >= share * all.bytes();
    }
  }

  /** Chooses the branches of a prefix that get groups of their own. */
  private interface Choice {
    Map<String, Branch> of(Branch parent, Branch database);
  }

  private final Map<Long, Branch> databases = new TreeMap<>();
  private int prefixes;

  /** Counts a key. */
  void add(Key key, long bytes, boolean hasTtl, boolean isLarge) {
    int length = Math.min(key.bytes().length, MAX_PREFIX_BYTES);
    List<String> words =
        WORD.matcher(new String(key.bytes(), 0, length, ISO_8859_1))
            .results()
            .map(MatchResult::group)
            .toList();
    Count one = new Count(1, bytes, hasTtl ? 0 : 1);
    add(new Group(key.database(), words, isLarge ? Count.NONE : one, isLarge ? one : Count.NONE));
  }

  /** Counts the keys of a group. */
  void add(Group group) {
    Branch branch = databases.computeIfAbsent(group.database(), _ -> new Branch());
    for (int depth = 0; branch != null; depth++) {
      branch.small = branch.small.plus(group.small());
      branch.large = branch.large.plus(group.large());
      if (depth == group.words().size()) {
        return;
      }
      String word = group.words().get(depth);
      if (!branch.branches.containsKey(word)
          && branch.branches.size() < MAX_BRANCHES
          && prefixes < MAX_PREFIXES) {
        branch.branches.put(word, new Branch());
        prefixes++;
      }
      branch = branch.branches.get(word);
    }
  }

  /** The groups that a node reports. They may name a single key, so no page shows them. */
  List<Group> reported() {
    return groups((parent, database) -> branchesWith(REPORTED_SHARE, parent, database));
  }

  /** The groups that a page may show. */
  List<Group> shown() {
    return groups((parent, database) -> {
      Map<String, Branch> shown = branchesWith(SHOWN_SHARE, parent, database);
      shown.values().removeIf(each -> each.small.keys() + each.large.keys() < MIN_KEYS);
      return shown.size() > MAX_SHOWN_BRANCHES && !parent.equals(database) ? Map.of() : shown;
    });
  }

  private static Map<String, Branch> branchesWith(double share, Branch parent, Branch database) {
    Map<String, Branch> chosen = new TreeMap<>(parent.branches);
    chosen.values().removeIf(each -> !each.has(share, database));
    return chosen;
  }

  private List<Group> groups(Choice choice) {
    List<Group> all = new ArrayList<>();
    databases.forEach(
        (number, root) -> collect(number, List.of(), root, parent -> choice.of(parent, root), all));
    return all;
  }

  private static void collect(
      long database,
      List<String> words,
      Branch branch,
      Function<Branch, Map<String, Branch>> choice,
      List<Group> into) {
    Count small = branch.small;
    Count large = branch.large;
    for (Map.Entry<String, Branch> longer : choice.apply(branch).entrySet()) {
      List<String> more = Stream.concat(words.stream(), Stream.of(longer.getKey())).toList();
      collect(database, more, longer.getValue(), choice, into);
      small = small.plus(longer.getValue().small.times(-1));
      large = large.plus(longer.getValue().large.times(-1));
    }
    if (small.keys() + large.keys() > 0) {
      into.add(new Group(database, words, small, large));
    }
  }
}
