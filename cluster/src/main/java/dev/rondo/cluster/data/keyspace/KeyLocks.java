package dev.rondo.cluster.data.keyspace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The key locks that commands and scripts hold on this node. Other writes to them wait, without
 * blocking a thread. Merges from other nodes and the removal of expired keys do not wait.
 *
 * <p>A {@link KeyLock} covers all keys of one owner. A key is never taken from its owner; it passes
 * to the oldest owner that waits, so an owner that has had to release its keys keeps its priority.
 * There is no deadlock, because an owner that holds keys waits only for younger owners, and
 * releases its keys for older ones (<i>wait-die</i>: Rosenkrantz, Stearns and Lewis 1978).
 * Thread-safe.
 *
 * <p>Without key locks, a script on many busy keys would never end. The store's own locks cannot
 * serve: event loops take them, a script may take seconds, and it does not know all its keys when
 * it begins.
 */
public final class KeyLocks {
  /**
   * The most keys that a transaction sends to a node in one request. A lock with more keys is
   * <i>large</i>: it may hold a key for longer than a timeout even though its transaction is making
   * progress.
   */
  public static final int MANY_KEYS = 256;

  /** The most requests and lock owners that may wait for one key. */
  private static final int MAX_WAITING = 100_000;

  /**
   * How many ticks the next owner waits for the requests that were let through. That is enough for
   * a disk read. A slower request may be waiting for another key of that owner.
   */
  private static final int TICKS_FOR_REQUESTS = 10;

  /** The owner of key locks. */
  public enum Kind {
    /**
     * Work that validates at its end that its keys are unchanged, such as a script. Only writes
     * that change a key wait for it, and they have no deadline.
     */
    OPTIMISTIC,
    /** A multi-key command. All writes wait for it, until their deadline. */
    COMMAND,
    /**
     * A command that copies a large collection. All writes wait for it, and they have no deadline.
     */
    CLONE,
    /** A batch across leaseholders. As for a command, and reads wait for it, too. */
    BATCH
  }

  /**
   * The priority of a lock, which is the same on all nodes.
   *
   * @param since the hybrid time of the first attempt, so that an owner keeps its age when it has
   *     to start again
   * @param node the actor of the node that created the lock
   */
  public record Age(long since, long node) {
    static final Comparator<Age> OLDEST_FIRST =
        Comparator.comparingLong(Age::since).thenComparingLong(Age::node);

    boolean isOlderThan(Age other) {
      return OLDEST_FIRST.compare(this, other) < 0;
    }
  }

  /**
   * How long an owner waits for a key. All times are in nanoseconds.
   *
   * @param deadlineNanos when the owner gives up if the queue does not advance
   * @param turnNanos how much longer it waits whenever the key has passed to another owner
   * @param limitNanos when it gives up even though the queue advances
   */
  public record Patience(long deadlineNanos, long turnNanos, long limitNanos) {
    /** Waits until a deadline, whether the queue advances or not. */
    public static Patience until(long deadlineNanos) {
      return new Patience(deadlineNanos, 0, deadlineNanos);
    }

    boolean isOver(long nowNanos, long idleNanos) {
      return nowNanos - deadlineNanos >= 0
          && (idleNanos >= turnNanos || nowNanos - limitNanos >= 0);
    }
  }

  /** A request was abandoned because a key is locked; see {@link #retrying}. */
  private static final class KeyLockedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Key key;
    private final transient @Nullable KeyLock own;

    KeyLockedException(Key key, @Nullable KeyLock own) {
      super("the key is claimed", null, false, false);
      this.key = key;
      this.own = own;
    }
  }

  /**
   * A request or a lock owner in the queue of a key.
   *
   * @param lock the lock that wants the key; null for a request that only waits until it is free
   * @param done receives false if the lock's owner must release its keys for an older owner
   */
  private record Waiter(
      @Nullable KeyLock lock, boolean hasOtherKeys, Patience patience, Completion<Boolean> done) {
    Age age() {
      return Objects.requireNonNull(lock).age;
    }

    boolean givesWayTo(KeyLock owner) {
      return hasOtherKeys && owner.age.isOlderThan(age());
    }

    boolean hasDeadlineBehind(@Nullable KeyLock owner) {
      return lock == null
          ? owner != null && (owner.kind == Kind.COMMAND || owner.kind == Kind.BATCH)
          : lock.kind != Kind.OPTIMISTIC;
    }
  }

  /** The wait queue of one key, with the key's owner. */
  private static final class Line {
    private static final Comparator<Waiter> BY_AGE =
        Comparator.comparing(Waiter::age, Age.OLDEST_FIRST);

    final Key key;
    final Queue<Waiter> requests = new ArrayDeque<>(0);
    final Queue<Waiter> lockOwners = new PriorityQueue<>(1, BY_AGE);
    volatile @Nullable KeyLock owner;

    /**
     * The requests that were let through and have not ended. The next owner waits for them for up
     * to {@link #TICKS_FOR_REQUESTS} ticks.
     */
    final Set<Completion<Boolean>> running = new HashSet<>(0);

    int ticksLeft;

    /**
     * Whether the key has got a new owner since the last tick. That tick sets {@code
     * advancedNanos}.
     */
    boolean hasAdvanced;

    long advancedNanos;

    /**
     * False if no waiting owner has other keys. It saves searching a long queue at each change of
     * owner.
     */
    boolean mayGiveWay;

    /** Whether a thread is handing the key to the next waiters. */
    boolean isPassing;

    Line(Key key) {
      this.key = key;
    }

    boolean isUnwanted() {
      return requests.isEmpty() && lockOwners.isEmpty() && running.isEmpty();
    }
  }

  private final Supplier<Age> now;

  /**
   * The queue of each locked key. The map, the queues and the key sets of locks change only under
   * this object's monitor.
   */
  private final Map<Key, Line> lines = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private final Set<Line> awaited = new LinkedHashSet<>();

  /**
   * Creates an empty lock table.
   *
   * @param now supplies the age of a new lock of this node
   */
  public KeyLocks(Supplier<Age> now) {
    this.now = now;
  }

  /** The keys of one command or script. */
  public final class KeyLock implements AutoCloseable {
    private final Kind kind;
    private final Age age;

    @GuardedBy("KeyLocks.this")
    private final Set<Key> keys = new LinkedHashSet<>();

    private volatile boolean isClosed;
    private volatile boolean isLarge;

    private KeyLock(Kind kind, Age age) {
      this.kind = kind;
      this.age = age;
    }

    /** Locks each of the given keys that is free. */
    public void add(Collection<Key> more) {
      synchronized (KeyLocks.this) {
        for (Key key : more) {
          if (!isClosed && !lines.containsKey(key)) {
            take(lines.computeIfAbsent(key, Line::new));
          }
        }
      }
    }

    /**
     * Locks a key as soon as it is this owner's turn.
     *
     * @param hasOtherKeys whether the owner holds or wants other keys, on any node
     * @param done receives false if the lock's owner must yield to an older owner: it must then
     *     release all its keys
     */
    public void acquire(
        Key key, boolean hasOtherKeys, Patience patience, Completion<Boolean> done) {
      join(key, new Waiter(this, hasOtherKeys, patience, done)).run();
    }

    @SuppressWarnings("GuardedBy") // the callers hold the lock of the enclosing object
    private void take(Line line) {
      line.owner = this;
      line.hasAdvanced = true;
      keys.add(line.key);
      if (keys.size() > MANY_KEYS) {
        isLarge = true;
      }
    }

    /** Whether this lock holds a key. */
    public boolean has(Key key) {
      return ownerOf(key) == this;
    }

    /** Releases a key to the next waiters, which may run on this thread. */
    public void release(Key key) {
      Line line;
      synchronized (KeyLocks.this) {
        if (!keys.remove(key)) {
          return;
        }
        line = Objects.requireNonNull(lines.get(key));
        line.owner = null;
        if (line.isPassing) {
          return;
        }
        if (line.isUnwanted()) {
          remove(line);
          return;
        }
        line.isPassing = true;
      }
      passOn(line);
    }

    private void releaseAll() {
      List<Key> all;
      synchronized (KeyLocks.this) {
        all = List.copyOf(keys);
      }
      all.forEach(this::release);
    }

    /** Releases all keys. The lock acquires no key afterwards. */
    @Override
    public void close() {
      synchronized (KeyLocks.this) {
        isClosed = true;
      }
      releaseAll();
    }
  }

  /** A new optimistic lock, without keys. */
  public KeyLock open() {
    return open(Kind.OPTIMISTIC, now.get());
  }

  /** A new lock, without keys. */
  public KeyLock open(Kind kind, Age age) {
    return new KeyLock(kind, age);
  }

  // The checks that requests make.

  /**
   * Returns the exception for a write that must wait for a key, or null if the write may run.
   * Called with the lock of the key's row.
   *
   * @param own the writer's lock; null for none
   * @param changes whether the write changes the key, rather than only reading it
   */
  public @Nullable RuntimeException obstacleToWrite(
      Key key, @Nullable KeyLock own, boolean changes) {
    KeyLock owner = ownerOf(key);
    return owner == null || owner == own || (!changes && owner.kind == Kind.OPTIMISTIC)
        ? null
        : new KeyLockedException(key, own);
  }

  /**
   * Returns the exception for a read that must wait for a key, or null if the read may run. Called
   * before the row is read, and again afterwards unless the row is locked.
   *
   * @param own the reader's lock; null for none
   */
  public @Nullable RuntimeException obstacleToRead(Key key, @Nullable KeyLock own) {
    KeyLock owner = ownerOf(key);
    return owner == null || owner == own || owner.kind != Kind.BATCH
        ? null
        : new KeyLockedException(key, null);
  }

  /** The slots in which a batch has locked a key. */
  public BitSet slotsOfBatches() {
    BitSet slots = new BitSet();
    lines.forEach((key, line) -> {
      KeyLock owner = line.owner;
      if (owner != null && owner.kind == Kind.BATCH) {
        slots.set(key.slot());
      }
    });
    return slots;
  }

  /** Whether the lock of a key is {@linkplain #MANY_KEYS large}, or for a large collection. */
  public boolean hasLargeLock(Key key) {
    KeyLock owner = ownerOf(key);
    return owner != null && (owner.isLarge || owner.kind == Kind.CLONE);
  }

  private @Nullable KeyLock ownerOf(Key key) {
    Line line = lines.isEmpty() ? null : lines.get(key);
    return line == null ? null : line.owner;
  }

  /**
   * A completion that retries a request once the key that blocked it is free. Meanwhile the request
   * must not count as in flight, because the lock's owner may wait for such requests.
   */
  public <T extends @Nullable Object> Completion<T> retrying(
      Completion<T> done, long deadlineNanos, Consumer<Completion<T>> request) {
    return Completions.orElseOn(
        KeyLockedException.class,
        done,
        locked -> await(locked, true, deadlineNanos, request, done));
  }

  private <T extends @Nullable Object> void await(
      KeyLockedException locked,
      boolean hasOtherKeys,
      long deadlineNanos,
      Consumer<Completion<T>> request,
      Completion<T> done) {
    KeyLock own = locked.own == null || locked.own.isClosed ? null : locked.own;
    Completion<Boolean> next =
        new Completion<>() {
          @Override
          public void success(Boolean mayRun) {
            if (own == null) {
              request.accept(Completions.after(() -> hasRun(locked.key, this), done));
            } else if (mayRun) {
              request.accept(done);
            } else {
              own.releaseAll();
              await(locked, false, deadlineNanos, request, done);
            }
          }

          @Override
          public void failure(Throwable cause) {
            done.failure(cause);
          }
        };
    join(
            locked.key,
            new Waiter(own, own != null && hasOtherKeys, Patience.until(deadlineNanos), next))
        .run();
  }

  private void hasRun(Key key, Completion<Boolean> request) {
    Line line;
    synchronized (this) {
      line = lines.get(key);
      if (line == null
          || !line.running.remove(request)
          || !line.running.isEmpty()
          || line.isPassing) {
        return;
      }
      line.isPassing = true;
    }
    passOn(line);
  }

  // The wait queues. The tasks that these methods return must run outside the monitor.

  private synchronized Runnable join(Key key, Waiter waiter) {
    KeyLock lock = waiter.lock();
    if (lock != null && lock.isClosed) {
      return () -> waiter.done().success(false);
    }
    Line line = lines.get(key);
    KeyLock owner = line == null ? null : line.owner;
    if (line == null || owner == lock) {
      if (lock != null) {
        lock.take(lines.computeIfAbsent(key, Line::new));
      }
      return () -> waiter.done().success(true);
    }
    if (owner != null && waiter.givesWayTo(owner)) {
      return () -> waiter.done().success(false);
    }
    if (line.requests.size() + line.lockOwners.size() >= MAX_WAITING) {
      return () -> waiter.done().failure(busy());
    }
    (lock == null ? line.requests : line.lockOwners).add(waiter);
    line.mayGiveWay |= waiter.hasOtherKeys();
    awaited.add(line);
    return () -> {};
  }

  /**
   * Hands a key to its next waiters. It loops instead of recursing, because thousands of owners in
   * a row may each release the key at once.
   */
  private void passOn(Line line) {
    for (List<Runnable> next = step(line); !next.isEmpty(); next = step(line)) {
      next.forEach(Runnable::run);
    }
  }

  /**
   * Chooses the next waiters of a key, and returns the tasks that wake them. Plain requests go
   * first: they do not keep the key, and lock owners would otherwise starve them.
   */
  private synchronized List<Runnable> step(Line line) {
    List<Runnable> next = new ArrayList<>(0);
    if (line.owner == null) {
      Waiter head = line.lockOwners.peek();
      if (head != null && head.hasDeadlineBehind(null) && !line.requests.isEmpty()) {
        line.requests.forEach(request -> line.running.add(request.done()));
        line.ticksLeft = TICKS_FOR_REQUESTS;
      }
      answer(line.requests, _ -> true, done -> done.success(true), next);
    }
    while (line.owner == null
        && next.isEmpty()
        && line.running.isEmpty()
        && !line.lockOwners.isEmpty()) {
      Waiter first = line.lockOwners.remove();
      KeyLock lock = Objects.requireNonNull(first.lock());
      boolean isGranted = !lock.isClosed;
      next.add(() -> first.done().success(isGranted));
      if (isGranted) {
        lock.take(line);
        if (line.mayGiveWay) {
          answer(
              line.lockOwners, other -> other.givesWayTo(lock), done -> done.success(false), next);
          line.mayGiveWay = line.lockOwners.stream().anyMatch(Waiter::hasOtherKeys);
        }
      }
    }
    line.isPassing = !next.isEmpty();
    if (!line.isPassing && line.owner == null && line.running.isEmpty()) {
      remove(line);
    }
    return next;
  }

  private synchronized void remove(Line line) {
    lines.remove(line.key);
    if (!awaited.isEmpty()) { // hashing a new object needs a costly call into the JVM
      awaited.remove(line);
    }
  }

  private static void answer(
      Queue<Waiter> waiters,
      Predicate<Waiter> chosen,
      Consumer<Completion<Boolean>> answer,
      List<Runnable> into) {
    waiters.stream().filter(chosen).forEach(waiter -> into.add(() -> answer.accept(waiter.done())));
    waiters.removeIf(chosen);
  }

  /**
   * Fails the waiters that have waited too long; called every 10 to 50 ms in a cluster.
   *
   * @param earlyNanos how long before its deadline a request gets a {@link LargeCommandException}
   */
  public void tick(long nowNanos, long earlyNanos) {
    List<Runnable> late = new ArrayList<>(0);
    synchronized (this) {
      for (Line line : awaited) {
        KeyLock owner = line.owner;
        boolean isLarge = owner != null && owner.isLarge && owner.kind == Kind.COMMAND;
        line.advancedNanos = line.hasAdvanced || isLarge ? nowNanos : line.advancedNanos;
        line.hasAdvanced = false;
        long idleNanos = nowNanos - line.advancedNanos;
        Predicate<Waiter> isLate =
            waiter ->
                waiter.hasDeadlineBehind(line.owner)
                    && waiter.patience().isOver(nowNanos, idleNanos);
        if (isLarge) {
          answer(
              line.requests,
              waiter ->
                  waiter.hasDeadlineBehind(line.owner)
                      && waiter.patience().isOver(nowNanos + earlyNanos, idleNanos),
              done -> done.failure(new LargeCommandException()),
              late);
        }
        answer(line.requests, isLate, done -> done.failure(busy()), late);
        answer(line.lockOwners, isLate, done -> done.failure(busy()), late);
        if (!line.running.isEmpty() && !line.isPassing && --line.ticksLeft <= 0) {
          line.running.clear();
          line.isPassing = true;
          late.add(() -> passOn(line));
        }
      }
    }
    late.forEach(Runnable::run);
  }

  private static ClusterException busy() {
    return ClusterException.overloaded("other commands have claimed the key");
  }
}
