package dev.rondo.server.acl;

import dev.rondo.server.metadata.Item;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import dev.rondo.server.metadata.Stamp;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules and passwords that the users of a cluster have had. It tells an old file from a new
 * one.
 */
record CredentialHistory(Metadata metadata) {
  private static final int FINGERPRINT_DIGITS = 16;

  static String fingerprint(User user) {
    return fingerprint("rules", user.name(), user.rules());
  }

  private static String fingerprint(String... words) {
    return Passwords.hash(Text.bytes(String.join(" ", words))).substring(0, FINGERPRINT_DIGITS);
  }

  /** The fingerprints of a user's passwords; {@code nopass} counts as one. */
  static Set<String> passwordsOf(@Nullable User user) {
    if (user == null) {
      return Set.of();
    }
    return (user.noPassword() ? Stream.of("nopass") : user.passwords().stream())
        .map(hash -> fingerprint("password", user.name(), hash))
        .collect(Collectors.toSet());
  }

  /** Records a user's state, which is null after its deletion. */
  void add(String name, @Nullable User user) {
    Item now = Item.of(new Stamp(metadata.nextTime(), metadata.node()), "");
    Map<String, Item> added =
        Stream.concat(
                passwordsOf(user).stream(),
                Stream.of(user == null ? fingerprint("deleted", name) : fingerprint(user)))
            .filter(key -> !has(key))
            .collect(Collectors.toMap(key -> key, _ -> now));
    if (!added.isEmpty()) {
      metadata.add(Namespace.CREDENTIAL_HISTORY, added);
    }
  }

  private boolean has(String fingerprint) {
    return metadata.item(Namespace.CREDENTIAL_HISTORY, fingerprint) != null;
  }

  boolean wasDeleted(String name) {
    return has(fingerprint("deleted", name));
  }

  boolean knowsPasswordOf(User user) {
    return passwordsOf(user).stream().anyMatch(this::has);
  }

  /** Whether a definition has earlier rules of its user, or a revoked password. */
  boolean isOutdated(User defined, @Nullable User current) {
    Set<String> valid = passwordsOf(current);
    return has(fingerprint(defined))
        || passwordsOf(defined).stream().anyMatch(each -> has(each) && !valid.contains(each));
  }
}
