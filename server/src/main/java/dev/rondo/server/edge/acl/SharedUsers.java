package dev.rondo.server.edge.acl;

import dev.rondo.server.edge.acl.UserCatalog.Change;
import dev.rondo.server.support.catalog.CatalogStore;
import dev.rondo.server.support.catalog.Exchange;
import dev.rondo.server.support.catalog.SharedCatalog;
import dev.rondo.server.support.catalog.Stamp;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the users of all nodes of a cluster the same: the latest change of a user wins on every
 * node and survives restarts. Config files and ACL files apply to users that no command has
 * changed.
 *
 * <p>The catalog changes together with the users, so both are guarded by the lock of {@link Users}.
 * It is written to the disk afterwards, never on an event loop.
 */
public final class SharedUsers implements Users.Journal, SharedCatalog {
  private static final Logger LOG = LoggerFactory.getLogger(SharedUsers.class);

  private final Users users;
  private final CatalogStore store;
  private final LongSupplier nextTime;
  private final long node;
  private final Executor background;
  private volatile UserCatalog catalog;

  /**
   * Reads the saved changes. They override users from files, which must be loaded first.
   *
   * @param nextTime gives a hybrid time after everything that this node knows of
   * @param node this node's number
   * @param background writes to the disk, one task after the other
   * @throws IllegalArgumentException when what was saved cannot be read
   */
  public SharedUsers(
      Users users, CatalogStore store, LongSupplier nextTime, long node, Executor background) {
    this.users = users;
    this.store = store;
    this.nextTime = nextTime;
    this.node = node;
    this.background = background;
    byte[] saved = store.load();
    this.catalog = saved == null ? UserCatalog.EMPTY : UserCatalogCodec.decode(saved);
  }

  /** Applies the saved changes, and records further ones. */
  public void start() {
    synchronized (users) {
      users.journal(this);
      catalog.all().forEach(this::apply);
    }
  }

  private void apply(String name, Change change) {
    String rules = change.rules();
    if (rules == null) {
      users.remove(name);
      return;
    }
    try {
      users.put(users.made(name, Rules.words(rules), CommandNames.ANY));
    } catch (RuleException e) {
      LOG.error(
          "user {} may do nothing here: this version does not understand its rule {}",
          name,
          e.rule());
      users.put(User.created(name, false));
    }
  }

  @Override
  public void changed(String name, @Nullable User user) {
    long time = Math.max(nextTime.getAsLong(), catalog.latestTime() + 1);
    Stamp stamp = new Stamp(time, node);
    catalog = catalog.with(name, new Change(stamp, user == null ? null : user.rules()));
  }

  @Override
  public boolean has(String name) {
    return catalog.all().containsKey(name);
  }

  /**
   * Saves and replicates changes before they are acknowledged.
   *
   * @param exchange sends the catalog to the other nodes
   */
  public Sharing sharing(Exchange exchange) {
    return done -> publish(exchange, done);
  }

  private void publish(Exchange exchange, Completion<Done> done) {
    try {
      background.execute(
          () -> {
            byte[] bytes = bytes();
            try {
              store.save(bytes);
            } catch (RuntimeException e) {
              done.failure(e);
              return;
            }
            exchange.show(bytes, () -> done.success(Done.DONE));
          });
    } catch (RejectedExecutionException e) {
      done.failure(e);
    }
  }

  @Override
  public byte[] bytes() {
    return UserCatalogCodec.encode(catalog);
  }

  @Override
  public String digest() {
    return Passwords.hash(bytes());
  }

  @Override
  public void merge(byte[] theirs) {
    UserCatalog other = UserCatalogCodec.decode(theirs);
    byte[] merged;
    synchronized (users) {
      UserCatalog before = catalog;
      byte[] old = UserCatalogCodec.encode(before);
      catalog = before.merge(other);
      merged = UserCatalogCodec.encode(catalog);
      if (Arrays.equals(old, merged)) {
        return;
      }
      catalog
          .all()
          .forEach(
              (name, change) -> {
                if (!change.equals(before.all().get(name))) {
                  apply(name, change);
                }
              });
    }
    store.save(merged);
  }
}
