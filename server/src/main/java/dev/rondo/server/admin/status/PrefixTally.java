package dev.rondo.server.admin.status;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.admin.doctor.Prefixes;
import dev.rondo.server.admin.doctor.Prefixes.Group;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Groups the keys of a sample by prefix. A prefix must reveal no session id, so it consists of
 * short words that end with a separator, and several keys share it. Not thread-safe.
 */
final class PrefixTally {
  static final int MAX_GROUPS = 100;

  /** More different words after one prefix are names, of users or tenants for example. */
  static final int MAX_BRANCHES = 20;

  private static final int MIN_KEYS = 3;
  private static final int MAX_PREFIX_BYTES = 100;

  private static final Pattern STEP =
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

  /** The sampled keys with one prefix; the estimates include its branches. */
  private static final class Branch {
    final Map<String, Branch> branches = new HashMap<>();
    int sampled;
    double keys;
    double bytes;
    double withoutTtl;
  }

  private final Map<Integer, Branch> databases = new TreeMap<>();

  /**
   * Counts a sampled key.
   *
   * @param weight how many keys it stands for
   */
  void add(Key key, long bytes, boolean hasTtl, double weight) {
    int length = Math.min(key.bytes().length, MAX_PREFIX_BYTES);
    Matcher step = STEP.matcher(new String(key.bytes(), 0, length, ISO_8859_1));
    Branch branch = databases.computeIfAbsent(key.database(), _ -> new Branch());
    while (true) {
      branch.sampled++;
      branch.keys += weight;
      branch.bytes += weight * bytes;
      branch.withoutTtl += hasTtl ? 0 : weight;
      if (!step.find()) {
        return;
      }
      branch = branch.branches.computeIfAbsent(step.group(), _ -> new Branch());
    }
  }

  /** The groups, beside the exact totals of the store. */
  Prefixes result(long keys, long bytes) {
    List<Group> all = new ArrayList<>();
    databases.forEach((database, root) -> collect(database, "", root, all));
    List<Group> bounded = new ArrayList<>();
    for (Group group : Prefixes.merged(all)) {
      bounded.add(
          bounded.size() < MAX_GROUPS
              ? group
              : new Group(group.database(), "", group.keys(), group.bytes(), group.withoutTtl()));
    }
    return new Prefixes(
        Prefixes.merged(bounded),
        databases.values().stream().mapToLong(root -> root.sampled).sum(),
        keys,
        bytes,
        Math.max(0, keys - all.stream().mapToLong(Group::keys).sum()),
        Math.max(0, bytes - all.stream().mapToLong(Group::bytes).sum()));
  }

  private static void collect(int database, String prefix, Branch branch, List<Group> into) {
    Map<String, Branch> shown = new HashMap<>(branch.branches);
    shown.values().removeIf(longer -> longer.sampled < MIN_KEYS);
    if (!prefix.isEmpty() && shown.size() > MAX_BRANCHES) {
      shown.clear();
    }
    shown.forEach((step, longer) -> collect(database, prefix + step, longer, into));
    if (branch.sampled > shown.values().stream().mapToInt(longer -> longer.sampled).sum()) {
      into.add(
          new Group(
              database,
              prefix,
              rest(branch, shown, each -> each.keys),
              rest(branch, shown, each -> each.bytes),
              rest(branch, shown, each -> each.withoutTtl)));
    }
  }

  private static long rest(
      Branch branch, Map<String, Branch> shown, ToDoubleFunction<Branch> figure) {
    return Math.round(
        figure.applyAsDouble(branch) - shown.values().stream().mapToDouble(figure).sum());
  }
}
