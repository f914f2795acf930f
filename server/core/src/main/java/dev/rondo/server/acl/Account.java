package dev.rondo.server.acl;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A live reference to a user. All clients of the user share it, so they see each change at once.
 * Thread-safe.
 */
public final class Account {
  private final String name;
  private final AtomicLong credentialChanges = new AtomicLong();
  private volatile User user;
  private volatile boolean unrestricted;

  Account(User user) {
    this.name = user.name();
    this.user = user;
    this.unrestricted = user.mayDoEverything();
  }

  /**
   * A separate account with all permissions and no password, for clients that were checked
   * elsewhere.
   */
  public static Account unrestricted() {
    return new Account(User.unrestricted());
  }

  void change(User changed) {
    User before = user;
    // the user first: a check that finds the flag off then reads the new permissions
    user = changed;
    unrestricted = changed.mayDoEverything();
    if (!changed.hasSameCredentials(before)) {
      credentialsChanged();
    }
  }

  void credentialsChanged() {
    credentialChanges.incrementAndGet();
  }

  /**
   * Grows whenever the user is deleted, disabled, enabled or given other passwords, so it also
   * reveals a change that was undone.
   */
  public long credentialChanges() {
    return credentialChanges.get();
  }

  public String name() {
    return name;
  }

  /** The user's current passwords and permissions. */
  public User user() {
    return user;
  }

  /** Whether the user may do everything; cheap, to be asked before each command. */
  public boolean isUnrestricted() {
    return unrestricted;
  }

  /** Whether clients may log in as this user without a password. */
  public boolean needsNoPassword() {
    return user.needsNoPassword();
  }

  /** Whether the user may read a key. */
  public boolean mayRead(byte[] key) {
    return unrestricted || user.mayRead(key);
  }
}
