package dev.rondo.cluster.request.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.NotOneRecordException;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.peer.SlotLeases.Lease;
import dev.rondo.cluster.request.forward.MovedException;
import dev.rondo.cluster.request.quorum.ReplicaAvailability;
import dev.rondo.cluster.request.quorum.WaitPolicy;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.Store;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node may coordinate a write; {@link WriteRetries} lets it wait until then.
 * In this order: the slot must not be in the phase SWITCH, enough replicas must be reachable, and
 * this node must hold the lease of the slot, if leases are used for it. Thread-safe.
 */
public final class WriteAdmission {
  /**
   * The pause between checks of whether a slot has left the phase SWITCH or a lease was granted.
   */
  static final long HANDOVER_MILLIS = 5;

  private static final int MAX_RECORD_REPLICAS = 3;

  private final ClusterState state;
  private final ReplicaAvailability availability;
  private final SlotLeases leases;
  private final WaitPolicy waitPolicy;
  private final PendingWrites pending = new PendingWrites();

  public WriteAdmission(
      ClusterState state,
      ReplicaAvailability availability,
      SlotLeases leases,
      WaitPolicy waitPolicy) {
    this.state = state;
    this.availability = availability;
    this.leases = leases;
    this.waitPolicy = waitPolicy;
  }

  /** Which nodes count for the level of a request. */
  public enum Mode {
    /** Fallback nodes may count for replicas that are not live, if the level allows that. */
    SLOPPY,
    /** Only replicas confirm the write. */
    STRICT,
    /** Only replicas confirm the write, and it is refused without the lease. */
    LEASED,
    /**
     * A {@link #LEASED} write that is sent to all replicas at once, because a client may scan the
     * copies of any of them.
     */
    LEASED_PROMPTLY,
    /**
     * A {@link #LEASED} write of write intents or transaction records. No client sees these, so
     * they are deferred at any load for the replicas that the majority does not need.
     */
    LEASED_HIDDEN,
    /** A {@link #LEASED} write of several keys that takes effect in all or in none. */
    ATOMIC,
    /** A {@link #LEASED} write of versions from another scope, which are not exported again. */
    IMPORT,
    /** The request changes nothing, and needs only the replicas that a read needs. */
    READ
  }

  /**
   * A write that asks for admission.
   *
   * @param keys the keys that the write names; empty if it may use any key
   * @param slots the slot of each key; null if all keys have the same slot. Several slots need the
   *     mode ATOMIC, or a write that may use any key
   * @param lock the lock of the batch that the write belongs to; null for none
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Request(
      List<Key> keys,
      int @Nullable [] slots,
      Level level,
      Mode mode,
      long deadlineNanos,
      KeyLocks.@Nullable KeyLock lock) {
    private static final int[] ALL_SLOTS = IntStream.range(0, Slots.COUNT).toArray();

    /** A write that has no lock of its own. */
    public Request(
        List<Key> keys, int @Nullable [] slots, Level level, Mode mode, long deadlineNanos) {
      this(keys, slots, level, mode, deadlineNanos, null);
    }

    /** A write of some keys. */
    public static Request of(List<Key> keys, Level level, long deadlineNanos) {
      return new Request(
          keys, Key.areCrossSlot(keys) ? slotsOf(keys) : null, level, Mode.SLOPPY, deadlineNanos);
    }

    private static int[] slotsOf(List<Key> keys) {
      int[] slots = new int[keys.size()];
      Arrays.setAll(slots, i -> keys.get(i).slot());
      return slots;
    }

    /** A write that may use all keys. */
    public static Request ofAll(Level level, long deadlineNanos) {
      return new Request(List.of(), ALL_SLOTS, level, Mode.SLOPPY, deadlineNanos);
    }

    /** Returns a copy of this request with another deadline. */
    Request until(long nanos) {
      return new Request(keys, slots, level, mode, nanos, lock);
    }

    /** Returns a copy of this request with another mode. */
    public Request in(Mode other) {
      return new Request(keys, slots, level, other, deadlineNanos, lock);
    }

    /**
     * Returns the request for rows that were only written back. Fallback nodes do not count for it.
     */
    Request asWriteBack() {
      return mode == Mode.LEASED_HIDDEN ? this : in(Mode.STRICT);
    }

    /** Returns a request for an atomic read of the same keys. */
    public Request asRead(Level read) {
      return new Request(keys, slots, read, Mode.READ, deadlineNanos, lock);
    }

    /** Returns the first slot of the request. */
    int slot() {
      return slots == null ? keys.getFirst().slot() : slots[0];
    }

    /**
     * Whether the request needs a majority, and therefore the lease while a majority is reachable.
     */
    public boolean isLeased(ClusterState state) {
      return state.isLeased(level, state.replicas(slot()));
    }

    /**
     * Whether the request must see the LOCAL writes of all regions. Modes other than SLOPPY and
     * READ are later steps of a request whose first step has already seen those writes.
     */
    boolean readsRegions(ClusterState state) {
      return state.spansRegions(level) && (mode == Mode.SLOPPY || mode == Mode.READ);
    }

    /** Returns the maximum of a function over the slots of the request. */
    long max(IntToLongFunction number) {
      long max = number.applyAsLong(slot());
      for (int i = 1; slots != null && i < slots.length; i++) {
        max = Math.max(max, number.applyAsLong(slots[i]));
      }
      return max;
    }

    /** Whether a condition holds for any slot of the request. */
    boolean isForAny(IntPredicate condition) {
      if (slots == null) {
        return condition.test(slot());
      }
      for (int slot : slots) {
        if (condition.test(slot)) {
          return true;
        }
      }
      return false;
    }
  }

  /** Whether a write may run now. */
  sealed interface Decision {
    record Run(@Nullable Lease lease) implements Decision {}

    /**
     * The write must wait and ask again. It ends with {@code failure} if its deadline comes first.
     */
    record Wait(long millis, ClusterException failure) implements Decision {}

    record Refuse(ClusterException failure) implements Decision {}
  }

  /** See {@link ClusterState#region}. */
  int region() {
    return state.region();
  }

  /** Counts a write as in flight; to be called before {@link #decide} reads the ring. */
  PendingWrites.PendingWrite begin() {
    return pending.begin(state.epoch());
  }

  /** Whether a lease was renewed since the write began, and now allows a hybrid time. */
  boolean isRenewed(Request request, Lease lease, long time) {
    return decideByLeases(request) instanceof Decision.Run run
        && run.lease() != null
        && time <= run.lease().lastTime()
        && !request.isForAny(slot -> leases.term(slot) > lease.number());
  }

  /**
   * Whether work on some keys can be an atomic record of this node: it holds their leases, and one
   * other replica completes the majority of all.
   */
  public boolean takesRecord(List<Key> keys, Level level) {
    List<NodeId> replicas = state.replicas(keys.getFirst().slot());
    if (replicas.size() > MAX_RECORD_REPLICAS
        || keys.size() > Store.MAX_KEYS_ON_LOOP
        || !state.isLeased(level, replicas)
        || !state.has(Feature.ATOMIC_RECORDS)
        || state.hasRegions()
        || state.isSwitching()) {
      return false;
    }
    IntPredicate isHeld = leases.heldNow();
    return Lists.all(
        keys,
        key -> {
          Placement placement = state.placement(key.slot());
          return isHeld.test(key.slot())
              && placement.others().isEmpty()
              && replicas.containsAll(placement.replicas());
        });
  }

  Decision decide(Request request) {
    boolean isAtomic = request.mode() == Mode.ATOMIC;
    if (isAtomic && !takesRecord(request.keys(), request.level())) {
      return new Decision.Refuse(new NotOneRecordException());
    }
    int slot = request.slot();

    if (request.slots() != null ? state.isSwitching() : state.isSwitching(slot)) {
      return new Decision.Wait(
          HANDOVER_MILLIS, ClusterException.unavailable("the slot has been moving for too long"));
    }
    if (request.slots() != null && !isAtomic && !request.keys().isEmpty()) {
      return new Decision.Refuse(
          ClusterException.unavailable("the slots have different coordinators"));
    }
    List<NodeId> replicas = state.replicas(slot);
    List<NodeId> replicasOfLevel = state.replicasOfLevel(request.level(), replicas);
    ClusterException obstacle =
        request.mode() == Mode.READ
            ? availability.readers(request.level(), replicasOfLevel)
            : availability.writers(slot, request.level());
    if (obstacle == null && request.readsRegions(state)) {
      // fallback nodes do not have the LOCAL writes
      obstacle = availability.readers(Level.Named.EACH_QUORUM, replicas);
    }
    if (obstacle != null && request.mode() != Mode.IMPORT) {
      return waitPolicy.isWorthWaiting(obstacle, replicasOfLevel, request.deadlineNanos())
          ? new Decision.Wait(WaitPolicy.RECHECK_MILLIS, obstacle)
          : new Decision.Refuse(obstacle);
    }
    if (state.isRecovering() && replicas.contains(state.self())) {
      return whileRecovering(state.writeCoordinator(slot, request.level()));
    }
    if (!replicas.contains(state.self())) {
      NodeId coordinator = state.writeCoordinator(slot, request.level());
      return new Decision.Refuse(
          coordinator == null
              ? ClusterException.unavailable("this node is not a replica of the key any more")
              : new MovedException(coordinator));
    }
    // a LOCAL write that began before the ring had regions has a coordinator, but no lease
    return replicasOfLevel.size() < replicas.size()
        ? new Decision.Run(null)
        : decideByLeases(request);
  }

  private Decision whileRecovering(@Nullable NodeId coordinator) {
    return coordinator == null || coordinator.equals(state.self())
        ? new Decision.Wait(
            WaitPolicy.RECHECK_MILLIS,
            ClusterException.unavailable("this node recovers lost writes"))
        : new Decision.Refuse(new MovedException(coordinator));
  }

  /** A write of several slots runs under the oldest of their leases. */
  private Decision decideByLeases(Request request) {
    int[] slots = request.slots();
    if (slots == null) {
      return decideByLease(request, request.slot());
    }
    Lease oldest = null;
    int leased = 0;
    IntFunction<@Nullable Lease> held = leases.leasesNow();
    for (int slot : slots) {
      Lease lease = held.apply(slot);
      if (lease == null) {
        Decision decision = decideByLease(request, slot);
        if (!(decision instanceof Decision.Run run)) {
          return decision;
        }
        lease = run.lease();
      }
      if (lease != null) {
        oldest = oldest == null || lease.number() < oldest.number() ? lease : oldest;
        leased++;
      }
    }
    if (leased > 0 && leased < slots.length) {
      return new Decision.Wait(
          HANDOVER_MILLIS,
          ClusterException.unavailable("the lease of a slot was not granted in time"));
    }
    boolean missesKeys =
        request.keys().isEmpty()
            && leased > 0
            && request.isForAny(slot -> !leases.isUpToDate(slot));
    return missesKeys
        ? new Decision.Wait(
            HANDOVER_MILLIS,
            ClusterException.unavailable("this node took over a moment ago, and misses keys"))
        : new Decision.Run(oldest);
  }

  private Decision decideByLease(Request request, int slot) {
    Level level = request.level();
    Lease lease = leases.held(slot);
    if (lease != null) {
      return new Decision.Run(lease);
    }
    if (leases.isComing(slot)) {
      return new Decision.Wait(
          HANDOVER_MILLIS,
          ClusterException.unavailable("the slot's lease was not granted in time"));
    }
    NodeId coordinator = state.writeCoordinator(slot, level);
    if (leases.areUsed(slot) && coordinator != null && !coordinator.equals(state.self())) {
      return new Decision.Refuse(new MovedException(coordinator));
    }
    NodeId leaseholder = leases.leaseholder(slot);
    if (leaseholder != null && !leaseholder.equals(state.self())) {
      return new Decision.Wait(
          HANDOVER_MILLIS,
          ClusterException.unavailable("an unreachable node holds the slot's lease"));
    }
    ClusterException cutOff = ClusterException.unavailable("most replicas cannot be reached");
    List<NodeId> replicas = state.replicas(slot);
    if (!state.hasMajority(replicas)
        && waitPolicy.isWorthWaiting(cutOff, replicas, request.deadlineNanos())) {
      // this node may be partitioned from the others, which then serve without it
      return new Decision.Wait(WaitPolicy.RECHECK_MILLIS, cutOff);
    }
    // This node may be returning the lease, or the members have changed since the checks above.
    // Only a weak write of one slot may run without an overdue lease, which another node may hold.
    if (leases.areUsed(slot)
        && (request.isLeased(state) || request.slots() != null || !leases.isOverdue(slot))) {
      return new Decision.Wait(
          HANDOVER_MILLIS,
          ClusterException.unavailable("the slot's lease was not granted in time"));
    }

    if (request.mode() == Mode.LEASED
        || request.mode() == Mode.LEASED_PROMPTLY
        || request.mode() == Mode.LEASED_HIDDEN
        || request.mode() == Mode.ATOMIC
        || request.mode() == Mode.IMPORT) {
      return new Decision.Refuse(cutOff);
    }
    return availability.allowsFallbacks(level)
        ? new Decision.Run(null)
        : new Decision.Refuse(
            ClusterException.unavailable("write=" + level + " needs the slot's lease"));
  }

  /** Whether a write could not run now, but may later. */
  public boolean hasToWait(Request request) {
    return decide(request) instanceof Decision.Wait;
  }

  /** Whether all writes that this node coordinates and that began before an epoch have ended. */
  public boolean areDoneBefore(long epoch) {
    return pending.isDoneBefore(epoch);
  }
}
