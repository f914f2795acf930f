package dev.rondo.cluster.replica;

import dev.rondo.cluster.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of this node that scripts have claimed. Until the script ends, client writes to them
 * wait: they are queued without blocking a thread, and then restarted. Reads do not wait, nor do
 * merges from other nodes and the removal of expired keys. So a script must still check that its
 * keys are what it has read.
 *
 * <p>There is no deadlock, because only younger claims wait for older ones: an older claim takes a
 * key away from a younger one. Thread-safe.
 */
public final class Claims {
  /** A write was abandoned because a script has claimed the key. */
  static final class ClaimedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Claim claim;

    ClaimedException(Claim claim) {
      super("a script has claimed the key", null, false, false);
      this.claim = claim;
    }
  }

  private final Map<Key, Claim> owners = new ConcurrentHashMap<>();
  private final Set<Claim> open = new HashSet<>();
  private long opened;

  /** The keys of one script. */
  public final class Claim implements AutoCloseable {
    private final long number;
    private final Set<Key> keys = new HashSet<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private volatile boolean applying;

    private Claim(long number) {
      this.number = number;
    }

    /** Claims more keys. One that an older script has claimed is this script's afterwards. */
    public void add(Collection<Key> more) {
      synchronized (Claims.this) {
        for (Key key : more) {
          if (keys.add(key)) {
            owners.merge(key, this, Claims::older);
          }
        }
      }
    }

    /**
     * Lets the script's own changes pass, while it has the locks of all its keys; to be called with
     * false before it gives them back.
     */
    public void applying(boolean isApplying) {
      applying = isApplying;
    }

    /** The script has ended: runs the waiting writes on this thread. */
    @Override
    public void close() {
      List<Runnable> next;
      synchronized (Claims.this) {
        open.remove(this);
        keys.forEach(key -> owners.computeIfPresent(key, this::successor));
        next = List.copyOf(waiting);
        waiting.clear();
      }
      next.forEach(Runnable::run);
    }

    private @Nullable Claim successor(Key key, Claim owner) {
      if (owner != this) {
        return owner;
      }
      return open.stream()
          .filter(other -> other.keys.contains(key))
          .reduce(Claims::older)
          .orElse(null);
    }
  }

  private static Claim older(Claim one, Claim other) {
    return one.number < other.number ? one : other;
  }

  /** A new claim, without keys. */
  public synchronized Claim open() {
    Claim claim = new Claim(opened++);
    open.add(claim);
    return claim;
  }

  /** Whether nothing is claimed, which is nearly always so. */
  boolean isEmpty() {
    return owners.isEmpty();
  }

  /** Abandons a write if its key is claimed; see {@link #repeating}. */
  void requireUnclaimed(Key key) {
    Claim claim = on(key);
    if (claim != null) {
      throw new ClaimedException(claim);
    }
  }

  /** The claim that a write to a key has to wait for; null for none. */
  @Nullable Claim on(Key key) {
    Claim owner = isEmpty() ? null : owners.get(key);
    return owner == null || owner.applying ? null : owner;
  }

  /**
   * A completion that retries a write once the claim that aborted it has ended. Meanwhile the write
   * must not count as in progress, because the script may wait for such writes.
   */
  public <T extends @Nullable Object> Completion<T> repeating(Completion<T> done, Runnable write) {
    return Completions.orElseOn(
        ClaimedException.class, done, claimed -> after(claimed.claim, write));
  }

  private void after(Claim claim, Runnable write) {
    synchronized (this) {
      if (open.contains(claim)) {
        claim.waiting.add(write);
        return;
      }
    }
    write.run();
  }
}
