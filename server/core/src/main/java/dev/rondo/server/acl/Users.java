package dev.rondo.server.acl;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The users of this node. Any thread may use them; changes happen one at a time. */
public final class Users {
  /** Is notified of changes, on the thread that makes them; must not block. */
  public interface Listener {
    /** A user's permissions have changed. */
    void changed(Account account);

    /** A user is gone; its clients may do nothing any more. */
    void deleted(Account account);

    /** A listener that does nothing; used before there are clients. */
    Listener NONE =
        new Listener() {
          @Override
          public void changed(Account account) {}

          @Override
          public void deleted(Account account) {}
        };
  }

  /** In a cluster, records the changes that commands make to users; see {@link SharedUsers}. */
  interface Journal {
    /**
     * Records a change while the previous definition is in effect, or a deletion.
     *
     * @param user null when it was deleted
     * @param rules that made the change
     */
    void changed(String name, @Nullable User user, List<String> rules);

    /** Replaces the users with those of a file that ACL LOAD has read. */
    void loaded(List<User> users);

    /** Reports that {@code users} were written to the ACL file or the config file. */
    void saved(List<User> users);
  }

  private final Map<String, Account> accounts = new ConcurrentSkipListMap<>();
  private final Account defaultAccount;
  private volatile @Nullable String whyDefaultStaysOpen;
  private final Supplier<String> requiredPassword;
  private final BooleanSupplier allChannels;
  private volatile Listener listener = Listener.NONE;

  @GuardedBy("this")
  private @Nullable Journal journal;

  private volatile List<User> configured = List.of();

  /**
   * @param requiredPassword the setting {@code requirepass}, empty for none
   * @param allChannels whether new users may use all channels
   */
  public Users(Supplier<String> requiredPassword, BooleanSupplier allChannels) {
    this.requiredPassword = requiredPassword;
    this.allChannels = allChannels;
    this.defaultAccount = new Account(configuredDefault());
    accounts.put(User.DEFAULT, defaultAccount);
  }

  /** The default user as defined by {@code requirepass} alone, without ACL rules. */
  private User configuredDefault() {
    return User.unrestricted().withOnlyPassword(requiredPassword.get());
  }

  /** Sets the listener for changes. */
  public void listener(Listener newListener) {
    listener = newListener;
  }

  synchronized void journal(Journal keeper) {
    journal = keeper;
  }

  @GuardedBy("this")
  private void record(String name, @Nullable User user, List<String> rules) {
    if (journal != null) {
      journal.changed(name, user, rules);
    }
  }

  /** The users that the ACL file or the config file had when it was last read. */
  List<User> configured() {
    return configured;
  }

  String requiredPassword() {
    return requiredPassword.get();
  }

  /** To be called when these users were written to the file that the next start reads. */
  public synchronized void saved(List<User> written) {
    if (journal != null) {
      journal.saved(written);
    }
  }

  /** Closes the connections of a user. */
  void disconnect(Account account) {
    listener.deleted(account);
  }

  // The users themselves.

  /** The user of clients that have not logged in. */
  public Account defaultAccount() {
    return defaultAccount;
  }

  /** The user of a name, null for none. */
  public @Nullable Account find(String name) {
    return accounts.get(name);
  }

  /** Whether any client may do everything, without a password. */
  public boolean protectsNothing() {
    return isOpen(defaultAccount);
  }

  /** From now on, refuses to give {@code default} a password or to take rights from it. */
  public void keepDefaultOpen(String reason) {
    whyDefaultStaysOpen = reason;
  }

  private User allowed(User user, List<String> rules) throws RuleException {
    String reason = whyDefaultStaysOpen;
    if (reason != null && user.name().equals(User.DEFAULT) && !isOpen(new Account(user))) {
      throw new RuleException(rules.isEmpty() ? "" : rules.getLast(), reason);
    }
    return user;
  }

  private static boolean isOpen(Account account) {
    return account.needsNoPassword() && account.isUnrestricted();
  }

  /** All users in the order of their names. */
  public List<User> all() {
    return accounts.values().stream().map(Account::user).toList();
  }

  /**
   * The config file lines that define these users, without the keyword {@code user}. Empty if there
   * is only the default user as {@code requirepass} defines it.
   */
  public List<String> configLines() {
    List<User> all = all();
    boolean isUsual = all.size() == 1 && all.getFirst().rules().equals(configuredDefault().rules());
    return isUsual
        ? List.of()
        : all.stream().map(user -> user.name() + " " + user.rules()).toList();
  }

  /**
   * Replaces the users with those that lines of a config file define.
   *
   * @param lines each a name and its rules
   * @throws RuleException for the first rule that cannot be applied
   */
  public void load(List<String> lines, CommandNames names) throws RuleException {
    replaceAll(parse(lines, names));
  }

  /** Returns the users that lines of a config file define. */
  public List<User> parse(List<String> lines, CommandNames names) throws RuleException {
    List<User> users = new ArrayList<>();
    for (String line : lines) {
      List<String> words = Rules.words(line);
      users.add(made(words.getFirst(), words.subList(1, words.size()), names));
    }
    return users;
  }

  /**
   * The user's account if the password is right, otherwise null. A wrong password takes the same
   * time whether there is such a user or not.
   */
  public @Nullable Account authenticate(byte[] name, byte[] password) {
    Account account = accounts.get(Text.of(name));
    User user = account == null ? null : account.user();
    boolean matches = Passwords.match(password, user == null ? List.of() : user.passwords());
    return user != null && user.enabled() && (user.noPassword() || matches) ? account : null;
  }

  // Changing users.

  /** Whether a user name is valid. It must have no blanks, because they separate words in files. */
  public static boolean isName(String name) {
    return !Text.hasBlanks(name);
  }

  /**
   * Applies rules to a user, which is created if there is none of that name: all rules or none.
   *
   * @throws RuleException for the first rule that cannot be applied
   */
  public synchronized void change(String name, List<String> rules, CommandNames names)
      throws RuleException {
    Account account = accounts.get(name);
    User before = account == null ? created(name) : account.user();
    User after = allowed(UserEditor.edit(before, rules, names, allChannels.getAsBoolean()), rules);
    record(name, after, Rules.joined(rules));
    put(after);
  }

  /** Creates a new user from rules. */
  User made(String name, List<String> rules, CommandNames names) throws RuleException {
    return allowed(UserEditor.edit(created(name), rules, names, allChannels.getAsBoolean()), rules);
  }

  /** A user as the cluster has stored it, which this node must follow. */
  User stored(String name, List<String> rules) throws RuleException {
    return UserEditor.edit(created(name), rules, CommandNames.ANY, allChannels.getAsBoolean());
  }

  private User created(String name) {
    return User.created(name, allChannels.getAsBoolean());
  }

  /** Deletes users, except for the default user. Returns how many there were. */
  public synchronized int delete(List<String> names) {
    int deleted = 0;
    for (String name : names) {
      if (remove(name)) {
        record(name, null, UserVersions.RESET);
        deleted++;
      }
    }
    return deleted;
  }

  /** To be called when {@code requirepass} has changed: it becomes the default user's password. */
  public synchronized void passwordRequired() {
    User changed = defaultAccount.user().withOnlyPassword(requiredPassword.get());
    record(User.DEFAULT, changed, List.of("resetpass"));
    put(changed);
  }

  /** Replaces the users with those of a file. */
  synchronized void replaceAll(List<User> users) {
    configured = List.copyOf(users);
    if (journal != null) {
      journal.loaded(configured);
      return;
    }
    Map<String, User> wanted = new TreeMap<>();
    wanted.put(User.DEFAULT, configuredDefault());
    users.forEach(user -> wanted.put(user.name(), user));
    for (String name : new ArrayList<>(accounts.keySet())) {
      if (!wanted.containsKey(name)) {
        remove(name);
      }
    }
    wanted.values().forEach(this::put);
  }

  /** Stores a user without recording the change in the journal. */
  synchronized void put(User user) {
    Account account = accounts.get(user.name());
    if (account == null) {
      accounts.put(user.name(), new Account(user));
    } else {
      account.change(user);
      listener.changed(account);
    }
  }

  /**
   * Removes a user without recording it in the journal. Returns false for an unknown user and for
   * the default user.
   */
  synchronized boolean remove(String name) {
    Account account = name.equals(User.DEFAULT) ? null : accounts.remove(name);
    if (account == null) {
      return false;
    }
    account.change(User.created(name, false));
    listener.deleted(account);
    return true;
  }
}
