package dev.rondo.server.acl;

import java.util.ArrayList;
import java.util.List;

/**
 * A user with its passwords and permissions. Immutable.
 *
 * @param name one character per byte
 * @param enabled whether clients may log in as it
 * @param noPassword whether any password will do
 * @param payloadCheck {@code sanitize-payload}, {@code skip-sanitize-payload} or empty; only stored
 *     and shown, because RESTORE checks every payload
 * @param passwords their hashes, see {@link Passwords}
 * @param selectors what it may do, the user's own permissions first
 */
public record User(
    String name,
    boolean enabled,
    boolean noPassword,
    String payloadCheck,
    List<String> passwords,
    List<Selector> selectors) {
  /** The user of clients that do not log in. */
  public static final String DEFAULT = "default";

  public User {
    passwords = List.copyOf(passwords);
    selectors = List.copyOf(selectors);
  }

  /** A new user: disabled, and without access to commands or keys. */
  static User created(String name, boolean allChannels) {
    return new User(
        name, false, false, "", List.of(), List.of(Selector.NOTHING.withAllChannels(allChannels)));
  }

  /** The default user as it is at first: it may do everything and needs no password. */
  static User unrestricted() {
    return new User(DEFAULT, true, true, "", List.of(), List.of(Selector.EVERYTHING));
  }

  /** With {@code requirepass} as its only password; without one when that is empty. */
  User withOnlyPassword(String password) {
    return new User(
        name,
        enabled,
        password.isEmpty(),
        payloadCheck,
        password.isEmpty() ? List.of() : List.of(Passwords.hash(Passwords.bytes(password))),
        selectors);
  }

  /** Whether it has every password that another definition has; {@code nopass} counts as one. */
  boolean hasPasswordsOf(User other) {
    return (noPassword || !other.noPassword) && passwords.containsAll(other.passwords);
  }

  /** Whether another definition admits the same logins, whatever its permissions. */
  boolean hasSameCredentials(User other) {
    return enabled == other.enabled && hasPasswordsOf(other) && other.hasPasswordsOf(this);
  }

  /** Whether it may do everything, also what later versions add. */
  public boolean mayDoEverything() {
    return selectors.getFirst().allowsEverything();
  }

  /** Whether clients may log in as this user without a password. */
  boolean needsNoPassword() {
    return enabled && noPassword;
  }

  /** Whether a key may be read. */
  boolean mayRead(byte[] key) {
    return selectors.stream().anyMatch(selector -> selector.allowsKey(key, true, false));
  }

  /** The flags that ACL GETUSER shows. */
  public List<String> flags() {
    List<String> flags = new ArrayList<>();
    flags.add(enabled ? "on" : "off");
    if (noPassword) {
      flags.add("nopass");
    }
    if (!payloadCheck.isEmpty()) {
      flags.add(payloadCheck);
    }
    return flags;
  }

  /** What it may do, without its passwords. Other nodes receive it with the user's scripts. */
  public String permissions() {
    List<String> parts = new ArrayList<>();
    parts.add(selectors.getFirst().toString());
    selectors.stream().skip(1).forEach(selector -> parts.add("(" + selector + ")"));
    return String.join(" ", parts);
  }

  /** All rules that make this user, as ACL LIST shows them after the name. */
  public String rules() {
    List<String> parts = new ArrayList<>(flags());
    passwords.forEach(hash -> parts.add("#" + hash));
    parts.add(permissions());
    return String.join(" ", parts);
  }

  /** The line of ACL LIST and of files. */
  public String line() {
    return "user " + name + " " + rules();
  }

  /** Only the name, so that password hashes are never logged. */
  @Override
  public String toString() {
    return name;
  }
}
