package dev.rondo.cluster.keyspace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
 * The keys of this node that a command or a script has locked. Other writes to them wait, without
 * blocking a thread. Merges from other nodes and the removal of expired keys do not wait.
 *
 * <p>A {@link KeyLock} covers all keys of one owner. A key is never taken from its owner; it passes
 * to the oldest owner that waits, so one that has given way keeps its place. There is no deadlock,
 * because an owner that has keys waits only for younger owners, and gives way to older ones
 * (<i>wait-die</i>: Rosenkrantz, Stearns and Lewis 1978). Thread-safe.
 *
 * <p>Without key locks, a script on many busy keys would never end. The store's own locks cannot
 * serve: event loops take them, a script may take seconds, and it does not know all its keys when
 * it begins.
 */
public final class KeyLocks {
  /**
   * A transaction sends more keys to a node in several requests. Its lock is <i>large</i>: it may
   * keep a key for longer than a timeout, although it advances.
   */
  public static final int MANY_KEYS = 256;

  /** More requests than this do not wait for one key. */
  private static final int MAX_WAITING = 100_000;

  /** Enough for the disk; a request that takes longer may wait for the next owner's other keys. */
  private static final int TICKS_FOR_REQUESTS = 10;

  /** The owner of key locks. */
  public enum Kind {
    /**
     * Work that checks in the end that its keys are unchanged, such as a script. Only writes that
     * change a key wait, and for as long as it takes.
     */
    OPTIMISTIC,
    /** A command over several keys. All writes wait, until their deadline. */
    COMMAND,
    /** A command that clones a large collection. All writes wait, for as long as it takes. */
    CLONE
  }

  /**
   * The order of locks, which is the same on all nodes.
   *
   * @param since the hybrid time of the first attempt, so that an owner that gives way gets older
   * @param node the actor of the node that made it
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
   * @param deadlineNanos when it gives up if the key has stayed with its owner
   * @param turnNanos how much longer it waits whenever the key has passed to another owner
   * @param limitNanos when it gives up even though the queue advances
   */
  public record Patience(long deadlineNanos, long turnNanos, long limitNanos) {
    /** Up to a deadline, whether the queue advances or not. */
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
   * @param lock that wants the key; null for a request that only waits until it is free
   * @param done receives false if the lock's owner has to give way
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
          ? owner != null && owner.kind == Kind.COMMAND
          : lock.kind != Kind.OPTIMISTIC;
    }
  }

  /** One key with its owner, and those that wait for it. */
  private static final class Line {
    private static final Comparator<Waiter> BY_AGE =
        Comparator.comparing(Waiter::age, Age.OLDEST_FIRST);

    final Key key;
    final Queue<Waiter> requests = new ArrayDeque<>(0);
    final Queue<Waiter> lockOwners = new PriorityQueue<>(1, BY_AGE);
    volatile @Nullable KeyLock owner;

    /** The requests that were let through, and for which the next owner waits some ticks. */
    final Set<Completion<Boolean>> running = new HashSet<>(0);

    int ticksLeft;

    /** Whether the key has got an owner since the last tick; and the first tick after that. */
    boolean hasAdvanced;

    long advancedNanos;

    /** False if no lock owner has other keys, so that a long line is not searched at each turn. */
    boolean mayGiveWay;

    /** Whether a thread is passing the key on. */
    boolean isPassing;

    Line(Key key) {
      this.key = key;
    }

    boolean isUnwanted() {
      return requests.isEmpty() && lockOwners.isEmpty() && running.isEmpty();
    }
  }

  private final Supplier<Age> now;

  /** Changed only under this object's monitor, as are the lines and the keys of locks. */
  private final Map<Key, Line> lines = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private final Set<Line> awaited = new LinkedHashSet<>();

  /**
   * @param now the age of a lock that this node makes now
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
     * @param hasOtherKeys whether it has or wants other keys, on any node
     * @param done receives false if the lock's owner has to give way: it must then release all its
     *     keys
     */
    public void acquire(
        Key key, boolean hasOtherKeys, Patience patience, Completion<Boolean> done) {
      join(key, new Waiter(this, hasOtherKeys, patience, done)).run();
    }

    @SuppressWarnings("GuardedBy") // its callers hold the lock of the enclosing object
    private void take(Line line) {
      line.owner = this;
      line.hasAdvanced = true;
      keys.add(line.key);
      if (keys.size() > MANY_KEYS) {
        isLarge = true;
      }
    }

    /** Whether it has a key. */
    public boolean has(Key key) {
      return ownerOf(key) == this;
    }

    /** Passes a key on; those that wait may run on this thread. */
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

    /** Releases all keys, and receives none any more. */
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

  // What requests check.

  /**
   * The failure of a write that has to wait for a key; null if it may run. Called with the lock of
   * the key's row.
   *
   * @param own the writer's lock; null for none
   * @param changes whether it changes the key, and does not only look at it
   */
  public @Nullable RuntimeException obstacleToWrite(
      Key key, @Nullable KeyLock own, boolean changes) {
    KeyLock owner = ownerOf(key);
    return owner == null || owner == own || (!changes && owner.kind == Kind.OPTIMISTIC)
        ? null
        : new KeyLockedException(key, own);
  }

  /** Whether the lock of a key is {@linkplain #MANY_KEYS large}. */
  public boolean hasLargeLock(Key key) {
    KeyLock owner = ownerOf(key);
    return owner != null && owner.isLarge;
  }

  private @Nullable KeyLock ownerOf(Key key) {
    Line line = lines.isEmpty() ? null : lines.get(key);
    return line == null ? null : line.owner;
  }

  /**
   * A completion that retries a request once the key that was its obstacle is free. Meanwhile the
   * request must not count as in progress, because the lock's owner may wait for such requests.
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

  // The lines. What these methods return is run without the lock.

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

  /** A loop, because the next owner may release the key at once, and so may thousands after it. */
  private void passOn(Line line) {
    for (List<Runnable> next = step(line); !next.isEmpty(); next = step(line)) {
      next.forEach(Runnable::run);
    }
  }

  /** Requests come first: they do not keep the key, and locks would always be ahead of them. */
  private synchronized List<Runnable> step(Line line) {
    List<Runnable> next = new ArrayList<>(0);
    if (line.owner == null) {
      Waiter head = line.lockOwners.peek();
      if (head != null && head.hasDeadlineBehind(null) && !line.requests.isEmpty()) {
        line.requests.forEach(request -> line.running.add(request.done()));
        line.ticksLeft = TICKS_FOR_REQUESTS;
      }
      answer(line.requests, any -> true, done -> done.success(true), next);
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
    if (!awaited.isEmpty()) { // the first hash of an object costs a call of the JVM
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
   * Fails those that have waited too long; called every 10 to 50 ms in a cluster.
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
