package dev.rondo.server.acl;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Completions;
import dev.rondo.server.metadata.Exchange;
import dev.rondo.server.metadata.Item;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's users in the cluster metadata, where a revocation wins over concurrent changes
 * ({@link UserVersion}).
 *
 * <p>A node that was down cannot tell a new configuration from an old one. So an edit that it finds
 * at its start holds only here until it is {@linkplain #confirm confirmed}.
 *
 * <p>Guarded by the lock of {@link Users}.
 */
public final class SharedUsers implements Users.Journal, Sharing {
  private static final Logger LOG = LoggerFactory.getLogger(SharedUsers.class);
  private static final Set<Namespace> NAMESPACES =
      Set.of(
          Namespace.USERS,
          Namespace.USER_VERSIONS,
          Namespace.CREDENTIAL_HISTORY,
          Namespace.CONFIGURED_USERS);

  /** The state at the node's start; {@code summary} is that of its previous configuration. */
  private record Start(
      ConfiguredUsers configured, String summary, long time, Map<String, Item> items) {}

  private final Users users;
  private final Metadata metadata;
  private final CredentialHistory history;

  @GuardedBy("users")
  private final UserVersions versions;

  private final Executor background;
  private final Exchange exchange;
  private final String self;

  /** The users of the metadata, and the items that they were decoded from. */
  @GuardedBy("users")
  private final Map<String, User> stored = new HashMap<>();

  @GuardedBy("users")
  private Map<String, Item> decoded = Map.of();

  @GuardedBy("users")
  private final Set<String> ignored = new HashSet<>();

  @GuardedBy("users")
  private ConfiguredUsers configured = new ConfiguredUsers(List.of(), "", false);

  private volatile @Nullable Start unconfirmed;

  /**
   * @param background writes to the disk
   */
  public SharedUsers(Users users, Metadata metadata, Executor background, Exchange exchange) {
    this.users = users;
    this.metadata = metadata;
    this.history = new CredentialHistory(metadata);
    this.versions = new UserVersions(metadata, this::decode);
    this.background = background;
    this.exchange = exchange;
    this.self = HexFormat.of().toHexDigits(metadata.node());
  }

  /**
   * Combines the metadata with the configured users, which must be loaded first.
   *
   * @param wasMember whether the node has been in the cluster before this start
   */
  public void start(boolean hasAclFile, boolean wasMember) {
    synchronized (users) {
      configured = new ConfiguredUsers(users.configured(), users.requiredPassword(), hasAclFile);
      String summary = metadata.text(Namespace.CONFIGURED_USERS, self);
      if (summary.isEmpty()) {
        remember(configured.defined());
        if (wasMember) { // release 0.1.0 kept no history
          configured.all().forEach(user -> history.add(user.name(), user));
        }
      }
      unconfirmed =
          new Start(configured, summary, metadata.nextTime(), metadata.items(Namespace.USERS));
      users.journal(this);
      metadata.afterMerge(this::follow);
      follow();
    }
  }

  public boolean isConfirmed() {
    return unconfirmed == null;
  }

  /**
   * Gives this node's configuration to the cluster. Call it once the cluster's metadata has
   * arrived.
   */
  public void confirm() {
    synchronized (users) {
      Start start = unconfirmed;
      if (start == null) {
        return;
      }
      follow();
      ConfiguredUsers.Edit edit = editAt(start);
      unconfirmed = null;
      edit.changes().forEach((name, user) -> store(name, user.orElse(null)));
      for (User user : start.configured().all()) {
        if (metadata.item(Namespace.USERS, user.name()) == null) {
          metadata.initialize(Namespace.USERS, user.name(), user.rules());
        }
      }
      metadata.put(Namespace.CONFIGURED_USERS, self, configured.summary());
      follow();
      ignored.addAll(edit.ignored());
      if (!edit.changes().isEmpty()) {
        LOG.info(
            "the configuration has changed these users on all nodes: {}", edit.changes().keySet());
      }
    }
    publish(UNANSWERED);
  }

  /** Leaves out the users that were changed again after the start. */
  @GuardedBy("users")
  @SuppressWarnings("GuardedBy") // the lambdas run at once, under the lock
  private ConfiguredUsers.Edit editAt(Start start) {
    ConfiguredUsers.Edit edit = start.configured().editSince(start.summary(), stored, history);
    edit.changes().keySet().removeIf(name -> isChangedSince(start, name));
    return edit;
  }

  @GuardedBy("users")
  private boolean isChangedSince(Start start, String name) {
    Item item = decoded.get(name);
    return item != null && item.time() > start.time() && !item.equals(start.items().get(name));
  }

  /** Makes the node's users equal to the metadata, with the unconfirmed configuration on top. */
  @SuppressWarnings("GuardedBy") // the lambdas run at once, under the lock
  private void follow() {
    synchronized (users) {
      decodeChanges();
      Map<String, Optional<User>> wanted = new HashMap<>();
      decoded.keySet().forEach(name -> wanted.put(name, Optional.ofNullable(stored.get(name))));
      Start start = unconfirmed;
      if (start != null) {
        wanted.putAll(editAt(start).changes());
      }
      wanted.forEach((name, user) -> user.ifPresentOrElse(this::apply, () -> users.remove(name)));
    }
  }

  @GuardedBy("users")
  private void apply(User user) {
    Account account = users.find(user.name());
    if (account == null) {
      users.put(user);
      return;
    }
    User before = account.user();
    if (!before.rules().equals(user.rules())) {
      users.put(user);
      Start start = unconfirmed;
      if (start != null
          && !isChangedSince(start, user.name())
          && before.enabled()
          && !(user.enabled() && (user.noPassword() || user.hasPasswordsOf(before)))) {
        users.disconnect(account); // clients may have logged in with a revoked password
      }
    }
  }

  @GuardedBy("users")
  private void decodeChanges() {
    Map<String, Item> items =
        versions.merged(
            name -> Optional.ofNullable(users.find(name)).ifPresent(Account::credentialsChanged));
    items.forEach((name, item) -> {
      if (!item.equals(decoded.get(name))) {
        String rules = item.text();
        User user = rules == null ? null : decode(name, rules);
        stored.compute(name, (_, _) -> user);
        history.add(name, user);
        ignored.remove(name);
      }
    });
    decoded = items;
  }

  private User decode(String name, String rules) {
    try {
      return users.stored(name, Rules.words(rules));
    } catch (RuleException e) {
      LOG.error(
          "user {} may do nothing here: this version does not understand its rule {}",
          name,
          e.rule());
      return User.created(name, false);
    }
  }

  @GuardedBy("users")
  private void store(String name, @Nullable User user) {
    changed(name, user, UserVersions.RESET);
  }

  @Override
  @GuardedBy("users")
  public void changed(String name, @Nullable User user, List<String> rules) {
    Start start = unconfirmed;
    if (start != null) { // the definition that this change revokes is not in the history yet
      start.configured().all().stream()
          .filter(each -> each.name().equals(name))
          .forEach(each -> history.add(name, each));
    }
    if (name.equals(User.DEFAULT) && !stored.containsKey(name)) {
      history.add(name, User.unrestricted()); // the former state, which ACL SAVE may have written
    }
    Account account = users.find(name);
    Stream<User> before =
        Stream.concat(
            Stream.ofNullable(stored.get(name)), Stream.ofNullable(account).map(Account::user));
    Set<String> revoked = new HashSet<>(UserVersion.subjects(before, rules, user));
    if (user == null || account == null || !user.hasSameCredentials(account.user())) {
      revoked.add(UserVersion.LOGINS);
    }
    versions.put(name, user == null ? null : user.rules(), revoked);
    history.add(name, user);
    ignored.remove(name);
  }

  /**
   * If the file lacks {@code default}, that user stays, because {@code requirepass} may be
   * outdated.
   */
  @Override
  @GuardedBy("users")
  public void loaded(List<User> read) {
    follow();
    String summary = configured.summary();
    remember(read);
    Map<String, Optional<User>> changes =
        new HashMap<>(configured.editSince(summary, stored, history).changes());
    users.all().stream()
        .map(User::name)
        .filter(name -> !name.equals(User.DEFAULT))
        .forEach(name -> changes.put(name, Optional.empty()));
    read.forEach(user -> changes.put(user.name(), Optional.of(user)));
    changes.forEach((name, user) -> store(name, user.orElse(null)));
    ignored.clear();
    follow();
  }

  @Override
  @GuardedBy("users")
  public void saved(List<User> written) {
    remember(written);
    ignored.clear();
    publish(UNANSWERED);
  }

  @GuardedBy("users")
  private void remember(List<User> inFile) {
    configured = new ConfiguredUsers(inFile, configured.password(), configured.hasAclFile());
    metadata.put(Namespace.CONFIGURED_USERS, self, configured.summary());
  }

  /**
   * Makes {@code requirepass} the only password of {@code default} on all nodes.
   *
   * @param done runs when the live nodes have it, or a failure is logged
   */
  public void sharePassword(Runnable done) {
    users.passwordRequired();
    publish(
        Completions.of(
            _ -> done.run(),
            cause -> {
              UNANSWERED.failure(cause);
              done.run();
            }));
  }

  @Override
  public void publish(Completion<Done> done) {
    metadata.publish(NAMESPACES, background, exchange, done);
  }

  /** The users for whom this node's configuration has an invalid password or an ignored edit. */
  public List<String> outdated() {
    synchronized (users) {
      Set<String> names = new TreeSet<>(ignored);
      for (User user :
          new ConfiguredUsers(
                  configured.defined(), users.requiredPassword(), configured.hasAclFile())
              .all()) {
        Account account = users.find(user.name());
        if (account == null || !account.user().hasPasswordsOf(user)) {
          names.add(user.name());
        }
      }
      return List.copyOf(names);
    }
  }
}
