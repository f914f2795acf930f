package dev.rondo.server.acl;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The users in a node's configuration. Decides which of them are explicit changes, by the rules in
 * {@code docs/operating/SECURITY.md}.
 *
 * @param defined those of the ACL file or the config file
 * @param password the setting {@code requirepass}
 * @param hasAclFile whether {@code aclfile} is set
 */
record ConfiguredUsers(List<User> defined, String password, boolean hasAclFile) {
  /** The key of {@code requirepass} among the fingerprints. No user's name has a space. */
  private static final String REQUIREPASS = "setting requirepass";

  /**
   * What an edit of the configuration does.
   *
   * @param changes by name; empty for a deletion
   * @param ignored the users whose edits have no effect
   */
  record Edit(Map<String, Optional<User>> changes, Set<String> ignored) {}

  private User passwordUser() {
    return User.unrestricted().withOnlyPassword(password);
  }

  private boolean definesDefault() {
    return defined.stream().anyMatch(user -> user.name().equals(User.DEFAULT));
  }

  /** The defined users, and {@code default} if only {@code requirepass} defines it. */
  List<User> all() {
    return password.isEmpty() || definesDefault()
        ? defined
        : Stream.concat(defined.stream(), Stream.of(passwordUser())).toList();
  }

  private Map<String, String> fingerprints() {
    Map<String, String> all = new TreeMap<>();
    defined.forEach(user -> all.put(user.name(), CredentialHistory.fingerprint(user)));
    all.put(REQUIREPASS, CredentialHistory.fingerprint(passwordUser()));
    return all;
  }

  /** What the next start compares its configuration with; never empty. */
  String summary() {
    return fingerprints().entrySet().stream()
        .map(each -> each.getValue() + " " + each.getKey())
        .collect(Collectors.joining("\n"));
  }

  /**
   * Compares this configuration with an earlier one of the same node.
   *
   * @param summary empty at the node's first start, which changes nothing
   * @param current the cluster's users
   */
  Edit editSince(String summary, Map<String, User> current, CredentialHistory history) {
    Edit edit = new Edit(new TreeMap<>(), new TreeSet<>());
    if (summary.isEmpty()) {
      return edit;
    }
    Map<String, String> before =
        summary
            .lines()
            .map(line -> line.split(" ", 2))
            .collect(Collectors.toMap(words -> words[1], words -> words[0]));
    addDefinitions(edit, before, current, history);
    addDeletions(edit, before, current, history);
    if (!CredentialHistory.fingerprint(passwordUser()).equals(before.get(REQUIREPASS))
        || (before.containsKey(User.DEFAULT) && !definesDefault())) {
      addPassword(edit, current.getOrDefault(User.DEFAULT, User.unrestricted()), history);
    }
    return edit;
  }

  private void addDefinitions(
      Edit edit, Map<String, String> before, Map<String, User> current, CredentialHistory history) {
    for (User user : defined) {
      User now = current.get(user.name());
      if (CredentialHistory.fingerprint(user).equals(before.get(user.name()))
          || (now != null && now.rules().equals(user.rules()))) {
        continue;
      }
      if (history.isOutdated(user, now)) {
        edit.ignored().add(user.name());
      } else {
        edit.changes().put(user.name(), Optional.of(user));
      }
    }
  }

  private void addDeletions(
      Edit edit, Map<String, String> before, Map<String, User> current, CredentialHistory history) {
    // an old file lacks the newer users, and a node that was started without its file lacks all
    boolean isOld = !edit.ignored().isEmpty() && edit.changes().isEmpty();
    boolean isMissing = !hasAclFile && defined.isEmpty();
    Set<String> kept = fingerprints().keySet();
    before.forEach((name, fingerprint) -> {
      User now = current.get(name);
      if (now == null || kept.contains(name) || name.equals(User.DEFAULT)) {
        return;
      }
      boolean isRecreated =
          history.wasDeleted(name) && !CredentialHistory.fingerprint(now).equals(fingerprint);
      if (isOld || isMissing || isRecreated) {
        edit.ignored().add(name);
      } else {
        edit.changes().put(name, Optional.empty());
      }
    });
  }

  /** A missing password is no change, so that a forgotten variable does not open the cluster. */
  private void addPassword(Edit edit, User now, CredentialHistory history) {
    if (!password.isEmpty() && !history.knowsPasswordOf(passwordUser())) {
      edit.changes().putIfAbsent(User.DEFAULT, Optional.of(now.withOnlyPassword(password)));
    } else if (!edit.changes().containsKey(User.DEFAULT) && !now.hasPasswordsOf(passwordUser())) {
      edit.ignored().add(User.DEFAULT);
    }
  }

  /** Without the password. */
  @Override
  public String toString() {
    return defined.toString();
  }
}
