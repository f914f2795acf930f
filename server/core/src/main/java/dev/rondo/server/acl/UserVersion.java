package dev.rondo.server.acl;

import dev.rondo.server.acl.Grants.Part;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node's latest change of a user: {@code server/METADATA.md}. A time is only compared with
 * others of the same node.
 *
 * @param seen a version vector: for each node, the time of its latest change that this one includes
 * @param revoked when this node last revoked each subject: a {@link Part}, one password, {@link
 *     #OTHER_PASSWORDS} or {@link #LOGINS}
 * @param rules of the whole user after the change; null if it was deleted
 */
public record UserVersion(
    String node, Map<String, Long> seen, Map<String, Long> revoked, @Nullable String rules) {
  /** The subject of a change that replaces the passwords with new ones. */
  private static final String OTHER_PASSWORDS = "OTHER_PASSWORDS";

  /**
   * The subject of each change of credentials. Merging ignores it. It tells a node of a change that
   * was undone before it arrived there.
   */
  static final String LOGINS = "LOGINS";

  private static final int MAX_REVOKED_PASSWORDS = 32;

  /** The change that follows some versions. */
  static UserVersion after(
      List<UserVersion> known,
      String node,
      long time,
      Set<String> subjects,
      @Nullable String rules) {
    Map<String, Long> seen = new TreeMap<>(Map.of(node, time));
    Map<String, Long> revoked = new TreeMap<>();
    for (UserVersion version : known) {
      version.seen.forEach((other, its) -> seen.merge(other, its, Math::max));
      if (version.node.equals(node)) {
        revoked.putAll(version.revoked);
      }
    }
    subjects.forEach(subject -> revoked.put(subject, time));
    // the oldest passwords count as a revocation of all
    revoked.keySet().stream()
        .filter(subject -> subject.startsWith("#"))
        .sorted(Comparator.comparingLong(subject -> -revoked.getOrDefault(subject, 0L)))
        .skip(MAX_REVOKED_PASSWORDS)
        .toList()
        .forEach(old ->
            revoked.merge(
                Part.PASSWORDS.name(), Objects.requireNonNull(revoked.remove(old)), Math::max));
    return new UserVersion(node, seen, revoked, rules);
  }

  /**
   * The subjects that a change revokes. Its rules count even if they have no effect here, because
   * this node may have missed a grant.
   *
   * @param before the definitions that it replaces
   */
  static Set<String> subjects(Stream<User> before, List<String> rules, @Nullable User after) {
    Set<String> subjects = new HashSet<>();
    List<String> kept = after == null ? List.of() : Grants.of(after).get(Part.PASSWORDS);
    before.forEach(user -> subjects.addAll(Grants.of(user).get(Part.PASSWORDS)));
    kept.forEach(subjects::remove);
    for (String rule : rules) {
      revokedBy(rule)
          .forEach(part ->
              subjects.add(
                  part == Part.PASSWORDS && !kept.isEmpty() ? OTHER_PASSWORDS : part.name()));
      if (rule.startsWith(">") || rule.startsWith("#")) {
        subjects.add(Grants.NOPASS);
      }
    }
    return subjects;
  }

  private static List<Part> revokedBy(String rule) {
    return switch (rule.toLowerCase(Locale.ROOT)) {
      case "reset" -> List.of(Part.values());
      case "off" -> List.of(Part.FLAGS);
      case "resetpass" -> List.of(Part.PASSWORDS);
      case "resetkeys" -> List.of(Part.KEYS);
      case "resetchannels" -> List.of(Part.CHANNELS);
      case "nocommands" -> List.of(Part.COMMANDS);
      case "clearselectors" -> List.of(Part.SELECTORS);
      default -> rule.startsWith("-") ? List.of(Part.COMMANDS) : List.of();
    };
  }

  /**
   * Merges the versions of a user. Each of the concurrent ones loses what was revoked without its
   * knowledge, and the user gets what they have left.
   *
   * @param all in the same order on every node
   * @return its rules; null if it is deleted
   */
  static @Nullable String merge(List<UserVersion> all, Function<String, User> decoder) {
    List<UserVersion> latest =
        all.stream()
            .filter(version -> all.stream().noneMatch(other -> other.cancels(version)))
            .toList();
    if (latest.size() == 1 && all.stream().allMatch(latest.getFirst()::hasSeen)) {
      return latest.getFirst().rules;
    }
    Function<UserVersion, Grants> grants =
        version ->
            Grants.of(decoder.apply(Objects.requireNonNullElse(version.rules, "resetchannels")));
    List<UserVersion> living = latest.stream().filter(version -> version.rules != null).toList();
    if (living.isEmpty()) {
      return null;
    }
    Grants merged = union(living, all, grants, true);
    if (merged.get(Part.PASSWORDS).isEmpty()) {
      merged =
          union(living, all, grants, false); // concurrent rotations must not lock everybody out
    }
    return decoder.apply(merged.rules()).rules();
  }

  private static Grants union(
      List<UserVersion> living,
      List<UserVersion> all,
      Function<UserVersion, Grants> grants,
      boolean withReplacements) {
    List<Grants> remaining = new ArrayList<>();
    for (UserVersion version : living) {
      Grants left = grants.apply(version);
      for (UserVersion other : all) {
        left = revoke(left, version.missedOf(other), grants.apply(other), withReplacements);
      }
      remaining.add(left);
    }
    return remaining.stream().reduce(Grants::union).orElseThrow();
  }

  /** What the revoking node has now was granted again after its revocation, and stays. */
  private static Grants revoke(
      Grants grants, Set<String> subjects, Grants ofRevoker, boolean withReplacements) {
    List<String> passwords = new ArrayList<>(grants.get(Part.PASSWORDS));
    passwords.removeIf(each ->
        !ofRevoker.get(Part.PASSWORDS).contains(each)
            && (subjects.contains(each)
                || (subjects.contains(OTHER_PASSWORDS)
                    && (withReplacements || each.equals(Grants.NOPASS)))));
    Grants left = grants.with(Part.PASSWORDS, passwords);
    for (Part part : Part.values()) {
      left = subjects.contains(part.name()) ? left.limitedTo(ofRevoker, part) : left;
    }
    return left;
  }

  /** A change replaces those that it has seen, and a deletion also those that have not seen it. */
  private boolean cancels(UserVersion other) {
    return !other.hasSeen(this) && (hasSeen(other) || rules == null);
  }

  private boolean hasSeen(UserVersion other) {
    return seenOf(other) >= other.seenOf(other);
  }

  private Set<String> missedOf(UserVersion other) {
    return other.revoked.entrySet().stream()
        .filter(each -> each.getValue() > seenOf(other))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private long seenOf(UserVersion other) {
    return seen.getOrDefault(other.node, 0L);
  }

  /** Without password hashes. */
  @Override
  public String toString() {
    return node + seen;
  }
}
