package dev.rondo.server.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of the cluster metadata. Thread-safe. Changes are made in memory, so an event
 * loop may make one; {@link #save} follows on a thread that may wait for the disk.
 */
public final class Metadata {
  /** Where the metadata survives a restart. Used by one thread at a time. */
  public interface Disk {
    Items load();

    /** Replaces the saved items; durable when it returns. */
    void save(Items items);
  }

  private final Disk disk;
  private final LongSupplier nextTime;
  private final long node;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Object saving = new Object();
  private volatile Items items;
  private volatile Items saved;
  private final Map<String, Item> usersAtStart;

  @GuardedBy("this")
  private long joins;

  @GuardedBy("this")
  private boolean isJoining;

  /**
   * @param nextTime gives a hybrid time after everything that this node knows of
   * @param node this node's id
   */
  public Metadata(Disk disk, LongSupplier nextTime, long node) {
    this.disk = disk;
    this.nextTime = nextTime;
    this.node = node;
    this.items = disk.load();
    this.saved = items;
    this.usersAtStart = items.in(Namespace.USERS);
  }

  public long node() {
    return node;
  }

  public long nextTime() {
    return nextTime.getAsLong();
  }

  public Items items() {
    return items;
  }

  public Map<String, Item> items(Namespace namespace) {
    return items.in(namespace);
  }

  public @Nullable Item item(Namespace namespace, String key) {
    return items(namespace).get(key);
  }

  /** A key's text; empty for none. */
  public String text(Namespace namespace, String key) {
    Item item = item(namespace, key);
    return item == null ? "" : Objects.requireNonNullElse(item.text(), "");
  }

  /**
   * Sets a key's text, or removes it with null. This wins over the known item whatever the clock
   * says.
   */
  public synchronized Item put(Namespace namespace, String key, @Nullable String text) {
    Item item = Item.of(nextStamp(namespace, key), text);
    add(namespace, Map.of(key, item));
    return item;
  }

  /** A stamp of this node that is later than that of a key. */
  public Stamp nextStamp(Namespace namespace, String key) {
    Item before = item(namespace, key);
    return new Stamp(Math.max(nextTime(), before == null ? 0 : before.time() + 1), node);
  }

  /**
   * Gives a key an initial value. By its negated time, it loses to every change and to earlier
   * initial values.
   */
  public void initialize(Namespace namespace, String key, String text) {
    add(namespace, Map.of(key, new Item(-nextTime(), node, text, null)));
  }

  /** Adds an item under a new key. */
  public void append(Namespace namespace, String text, @Nullable String user) {
    long time = nextTime();
    add(namespace, Map.of("%x-%x".formatted(time, node), new Item(time, node, text, user)));
  }

  /** Adds items that have their stamps already. */
  public synchronized void add(Namespace namespace, Map<String, Item> added) {
    items = items.merge(namespace, added);
  }

  /** Adds items of several namespaces atomically. */
  public synchronized void add(Items added) {
    if (!added.isEmpty()) {
      items = items.merge(added).withoutOrphans();
    }
  }

  /** Adds a task that runs when items of another node have arrived. No lock is held then. */
  public void afterMerge(Runnable listener) {
    listeners.add(listener);
  }

  /**
   * Merges and saves another node's items. They take effect even if the disk fails. Returns false
   * instead if they may be of a former cluster.
   *
   * @param joinsBefore the {@link #joins} when their sender was known to be a member
   */
  public boolean merge(Items theirs, long joinsBefore) {
    synchronized (this) {
      if (isJoining || joins != joinsBefore) {
        return false;
      }
      add(theirs);
    }
    applyMerged();
    return true;
  }

  private void applyMerged() {
    listeners.forEach(Runnable::run);
    save();
  }

  /** How many clusters this node has joined since its start. */
  public synchronized long joins() {
    return joins;
  }

  /** Ends a {@link #yieldToCluster}, once the nodes of the former cluster are refused. */
  public synchronized void joined() {
    if (isJoining) {
      isJoining = false;
      joins++;
    }
  }

  /**
   * Makes sure, durably, that nothing here overrides the metadata of a cluster that this node is
   * about to join. The listeners run at the first {@link #merge}.
   *
   * @param epoch of its ring; what a node brought earlier wins, whatever the clocks say
   * @param hadRing if not, the changes of users since the start were meant for this cluster, and
   *     stay
   */
  public void yieldToCluster(long epoch, boolean hadRing) {
    synchronized (saving) {
      synchronized (this) {
        Map<String, Item> kept = new HashMap<>(hadRing ? Map.of() : items(Namespace.USERS));
        usersAtStart.forEach(kept::remove);
        kept.replaceAll((_, item) -> Item.of(item.stamp(), item.text())); // without versions
        items =
            items
                .yielding(new Stamp(Long.MIN_VALUE / 2 - epoch, node))
                .merge(Namespace.USERS, kept);
        isJoining = true;
      }
      save();
    }
  }

  /** Whether there are changes that {@link #save} has not written. */
  public boolean isChanged() {
    return !durable(items).equals(saved);
  }

  /** Writes the changes to the disk. Other nodes can get them even if that fails. */
  public void save() {
    commit(Items.EMPTY);
  }

  /** Saves changes, and makes them only if that succeeds. */
  public void commit(Items changes) {
    synchronized (saving) {
      Items next = durable(items.merge(changes));
      if (!next.equals(saved)) {
        disk.save(next);
        saved = next;
      }
      add(changes);
    }
  }

  private static Items durable(Items all) {
    return all.only(namespace -> namespace != Namespace.TRANSIENT_SETTINGS);
  }

  /** Saves in the background, and then sends some namespaces to the other live nodes. */
  public void publish(
      Set<Namespace> changed, Executor background, Exchange exchange, Completion<Done> done) {
    try {
      background.execute(() -> {
        try {
          save();
        } catch (RuntimeException e) {
          done.failure(e);
          return;
        }
        exchange.show(items.only(changed::contains), () -> done.success(Done.DONE));
      });
    } catch (RejectedExecutionException e) {
      done.failure(e);
    }
  }
}
