package dev.rondo.server.simulation;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Linearizability;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.cluster.time.ClockComparison;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records client operations and node writes, and checks their invariants: some immediately, the
 * rest at the end.
 */
final class History {
  /**
   * Two deadlines, as a command is sent again until the first; and a lease, timers, slow disks,
   * fast clocks.
   */
  static final Duration ANSWER_WITHIN = Duration.ofMillis(5500);

  /** While all nodes are live, a transaction may begin attempts for ten request timeouts. */
  private static final Duration TRANSACTION_WITHIN = ANSWER_WITHIN.plusSeconds(18);

  /** An expiry of a few seconds is over after so long, on every clock. */
  private static final Duration EXPIRED = Duration.ofSeconds(8);

  /** How far a node's time may be from that of the others. */
  private static final Duration EXPIRY_TOLERANCE =
      Duration.ofMillis(ClockComparison.TOLERANCE_MILLIS);

  /** Sees each row that a node is about to store. */
  @FunctionalInterface
  interface RowObserver {
    void puts(NodeId node, Key key, Entry row);
  }

  private record Event(Key key, long actor, long counter) {}

  private final Simulation simulation;
  private final Map<Long, Operation> operations = new HashMap<>();
  private final List<Operation> inOrder = new ArrayList<>();
  private final Map<Key, List<Operation>> byKey = new TreeMap<>(RowKey.ORDER);

  /** The operations that changed a row. */
  private final Map<Key, List<Operation>> writes = new HashMap<>();

  private final Set<Event> events = new HashSet<>();
  private final Set<Key> onlyRepair = new HashSet<>();
  private final CollectionHistory collections = new CollectionHistory();
  private RowObserver observer = (_, _, _) -> {};
  private long applying;
  private Change.@Nullable Effect effect;

  History(Simulation simulation) {
    this.simulation = simulation;
  }

  List<Operation> operations() {
    return inOrder;
  }

  /** The operations on one of the {@link #keys}. */
  List<Operation> of(Key key) {
    return byKey.getOrDefault(key, List.of());
  }

  /** The keys that anything was done with. */
  Set<Key> keys() {
    return new LinkedHashSet<>(byKey.keySet());
  }

  private List<Operation> writesOf(Key key) {
    return writes.getOrDefault(key, List.of());
  }

  void observe(RowObserver rows) {
    observer = rows;
  }

  // What happens.

  /** A client's command begins. */
  Operation begin(SimCommand command, SimMember at) {
    Operation operation = new Operation(command, at, simulation.nowNanos());
    operations.put(command.id(), operation);
    inOrder.add(operation);
    byKey.computeIfAbsent(command.key(), _ -> new ArrayList<>()).add(operation);
    expectAnswer(operation);
    return operation;
  }

  private void expectAnswer(Operation operation) {
    long askedNanos = simulation.nowNanos();
    var _ =
        simulation.after(
            ANSWER_WITHIN.toNanos(),
            "deadline",
            () -> {
              if (operation.outcome() != Answer.Outcome.UNDER_WAY) {
                return;
              }
              if (operation.at.ranSince(askedNanos) && !mayContinue(operation)) {
                throw new AssertionError("not answered in time: " + operation);
              }
              expectAnswer(operation);
            });
  }

  private boolean mayContinue(Operation operation) {
    SimCommand.Kind kind = operation.command.kind();
    return (kind == SimCommand.Kind.GET_GROUP || kind == SimCommand.Kind.SET_GROUP)
        && simulation.nowNanos() - operation.beganNanos < TRANSACTION_WITHIN.toNanos();
  }

  /** Sees what the nodes do for an operation. */
  Witness witnessOf(Operation operation) {
    return new Witness() {
      @Override
      public void read(NodeId node, @Nullable Entry entry) {
        operation.read(node, entry == null ? null : RowVersion.of(entry.version().changes()));
      }

      @Override
      public void applying(Change.Effect itsEffect) {
        applying = operation.command.id();
        effect = itsEffect;
      }
    };
  }

  /** Sees what a node does to its rows. */
  WatchedStore.Watcher watcher(NodeId node) {
    return new WatchedStore.Watcher() {
      @Override
      public void begins() {
        applying = 0; // what was applied last may have changed nothing
      }

      @Override
      public Runnable puts(Key key, @Nullable Entry before, Entry after) {
        observer.puts(node, key, after);
        Operation operation = operations.get(applying);
        Change.Effect itsEffect = effect;
        applying = 0;
        return operation == null
            ? collections.stored(key, latestEvent(after.version()), before, after)
            : () -> written(node, operation, itsEffect, key, before, after);
      }
    };
  }

  private void written(
      NodeId node,
      Operation operation,
      Change.@Nullable Effect itsEffect,
      Key key,
      @Nullable Entry before,
      Entry after) {
    Dot dot = latestEvent(after.version());
    boolean isNew =
        !Entry.versionOf(before).clock().includes(dot)
            && (before == null || !after.isWriteBackOf(before));
    if (!isNew || !operation.command.key().equals(key)) {
      return;
    }
    operation.wrote(dot, before);
    writes.computeIfAbsent(key, _ -> new ArrayList<>()).add(operation);
    collections.add(key, dot, before, itsEffect);
    if (!events.add(new Event(key, dot.actor(), dot.counter()))) {
      throw new AssertionError(
          "two writes of %s are event %d of node %s; the second is %s"
              .formatted(key, dot.counter(), node, operation));
    }
  }

  private static Dot latestEvent(RowVersion version) {
    for (int i = 0; i < version.clock().size(); i++) {
      if (version.clock().counter(i) == version.latest()) {
        return new Dot(version.clock().actor(i), version.clock().counter(i), 0);
      }
    }
    return new Dot(0, 0, 0);
  }

  /** Neither a write nor a hint keeps the replicas of these keys equal; anti-entropy has to. */
  void onlyRepairFinds(Collection<Key> keys) {
    onlyRepair.addAll(keys);
  }

  boolean isOnlyForRepair(Key key) {
    return onlyRepair.contains(key);
  }

  // What must hold.

  /** Everything was answered. */
  void checkAllAnswered() {
    for (Operation operation : inOrder) {
      if (operation.outcome() == Answer.Outcome.UNDER_WAY) {
        throw new AssertionError("never answered: " + operation);
      }
    }
  }

  /**
   * Reads that began after another read of the key ended saw at least what that one saw, and all
   * that was acknowledged before they began. Holds for strict majorities without loss of disks.
   */
  void checkNoReaderGoesBack() {
    checkPairs(
        Operation::seen,
        (seen, earlier, later) -> {
          if (isPromisedToSee(later, earlier)) {
            checkCovers(seen, earlier, later);
          }
        });
  }

  private interface PairCheck {
    void check(RowVersion ofLater, Operation earlier, Operation later);
  }

  /**
   * Checks the pairs of successful operations on a key of which one ended before the other began.
   * It skips a later one that covers all that earlier ones saw and wrote, so it usually takes
   * linear time.
   */
  private void checkPairs(Function<Operation, @Nullable RowVersion> versionOf, PairCheck pair) {
    for (List<Operation> ofKey : byKey.values()) {
      List<Operation> done = ofKey.stream().filter(Operation::isDone).toList();
      List<Operation> byEnd =
          done.stream().sorted(Comparator.comparingLong(Operation::endedNanos)).toList();
      RowVersion known = RowVersion.EMPTY;
      int ended = 0;
      for (Operation later : done) {
        while (byEnd.get(ended).endedNanos() < later.beganNanos) {
          known = known.merge(byEnd.get(ended++).seenOrWritten());
        }
        RowVersion version = versionOf.apply(later);
        if (version != null && !version.covers(known)) {
          byEnd.subList(0, ended).forEach(earlier -> pair.check(version, earlier, later));
        }
      }
    }
  }

  /**
   * Whether the replicas that one asked and those that the other asked have one in common, for
   * levels that are majorities of all, of a data centre, or of each.
   */
  private static boolean isPromisedToSee(Operation later, Operation earlier) {
    Level one = later.command.level();
    Level other = earlier.command.level();
    if (one == Level.Named.EACH_QUORUM || other == Level.Named.EACH_QUORUM) {
      return true;
    }
    return one.isLocal() == other.isLocal()
        && (!one.isLocal() || later.at.dataCentre().equals(earlier.at.dataCentre()));
  }

  private static void checkCovers(RowVersion seen, Operation earlier, Operation later) {
    RowVersion before = earlier.seen();
    boolean lacksRead =
        before != null
            && seen.compare(before) != VectorClock.Order.AFTER
            && seen.compare(before) != VectorClock.Order.EQUAL;
    if (lacksRead || !earlier.isSeenBy(seen)) {
      throw new AssertionError(
          "a reader went back in time: %s saw %s, which misses something of %s (%s, %s)"
              .formatted(later, seen, earlier, before, earlier.dots));
    }
  }

  /**
   * Writes that began after another write of the key was acknowledged were made from a copy that
   * had it. Holds while no two nodes coordinate a key at once.
   */
  void checkNoWriterWorksOnLess() {
    checkPairs(
        Operation::base,
        (base, earlier, later) -> {
          if (!earlier.isSeenBy(base)) {
            throw new AssertionError(
                "%s was made from %s, which misses %s of %s"
                    .formatted(later, base, earlier.dots, earlier));
          }
        });
  }

  /**
   * The commands on each key had the effect of one order, in which each took place between its
   * beginning and its answer, as on a single Redis server.
   */
  void checkIsLinearizable() {
    Linearizability check = new Linearizability(EXPIRY_TOLERANCE);
    Map<Key, List<Call>> calls = new TreeMap<>(RowKey.ORDER);
    for (Operation operation : inOrder) {
      if (operation.outcome() != Answer.Outcome.REFUSED) {
        calls
            .computeIfAbsent(operation.command.key(), _ -> new ArrayList<>())
            .add(operation.asCall());
      }
    }
    calls.forEach((key, ofKey) -> {
      String contradiction = check.contradiction(ofKey);
      if (contradiction != null) {
        throw new AssertionError("%s: %s".formatted(key, contradiction));
      }
    });
  }

  /** Every acknowledged write was seen by what a majority of the replicas holds. */
  void checkNothingIsLost(SimCluster cluster) {
    Map<Key, List<Entry>> byKey = new HashMap<>();
    for (Operation operation : inOrder) {
      if (!operation.isDone() || operation.dots.isEmpty()) {
        continue;
      }
      Key key = operation.command.key();
      List<Entry> copies = byKey.computeIfAbsent(key, cluster::copies);
      long have =
          copies.stream()
              .filter(copy -> copy != null && operation.isSeenBy(copy.version()))
              .count();
      if (have < copies.size() / 2 + 1) {
        throw new AssertionError(
            "an acknowledged write is lost: %s %s; the replicas have %s"
                .formatted(operation, operation.dots, copies));
      }
    }
  }

  /** Collections hold what the writes that they have seen left of them. */
  void checkCollectionsAreWhatWasWritten(SimCluster cluster) {
    for (Key key : keys()) {
      cluster.copies(key).forEach(copy -> collections.check(key, copy));
    }
  }

  /** All replicas of a key hold the same, where nothing is left for anti-entropy to find. */
  void checkReplicasAreEqual(SimCluster cluster) {
    for (Key key : keys()) {
      if (!isOnlyForRepair(key)) {
        List<Entry> copies = cluster.copies(key);
        if (copies.stream().anyMatch(copy -> !SimCluster.same(copy, copies.getFirst()))) {
          throw new AssertionError("replicas of %s differ: %s".formatted(key, copies));
        }
      }
    }
  }

  /**
   * No read shows a value that a write had seen, and replaced or deleted, which was acknowledged
   * before the read began; nor one long after its expiry. Holds for strict majorities.
   */
  void checkNoReadShowsWhatIsDead() {
    for (Operation read : inOrder) {
      Operation write =
          read.isDone() && read.command.kind() == SimCommand.Kind.GET ? writerOf(read) : null;
      if (write == null) {
        continue;
      }
      Operation end = endOf(write);
      boolean wasEnded = end != null && end.endedNanos() < read.beganNanos;
      boolean wasExpired =
          write.command.kind() == SimCommand.Kind.SET_PX
              && write.isDone()
              && read.beganNanos - write.endedNanos() > EXPIRED.toNanos()
              && read.beganMillis - write.latestMillis() > EXPIRED.toMillis();
      if (wasEnded || wasExpired) {
        throw new AssertionError("%s shows %s, which %s ended".formatted(read, write, end));
      }
    }
  }

  private @Nullable Operation writerOf(Operation read) {
    return writerOf(read.command.key(), read.reply());
  }

  private @Nullable Operation writerOf(Key key, String value) {
    for (Operation operation : writesOf(key)) {
      if (operation.command.kind() != SimCommand.Kind.DEL
          && operation.command.value().equals(value)) {
        return operation;
      }
    }
    return null;
  }

  /** The acknowledged write that ended what another one wrote; null when none did. */
  private @Nullable Operation endOf(Operation write) {
    for (Operation later : writesOf(write.command.key())) {
      RowVersion base = later.base();
      if (later != write
          && later.isDone()
          && base != null
          && write.dots.stream().allMatch(base.clock()::includes)) {
        return later;
      }
    }
    return null;
  }

  /** No replica holds a value that an acknowledged write had seen and ended. */
  void checkNoCopyIsDead(SimCluster cluster) {
    for (Key key : keys()) {
      for (Entry copy : cluster.copies(key)) {
        if (copy == null || copy.isTombstone()) {
          continue;
        }
        Operation write = writerOf(key, SimCommand.text(copy.stringValue()));
        Operation end = write == null ? null : endOf(write);
        if (end != null) {
          throw new AssertionError(
              "a replica of %s holds %s, which %s ended".formatted(key, write, end));
        }
      }
    }
  }
}
