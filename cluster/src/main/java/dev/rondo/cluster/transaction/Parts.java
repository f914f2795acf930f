package dev.rondo.cluster.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.clone.CloneDelivery;
import dev.rondo.cluster.coordinator.CoordinatedWrites;
import dev.rondo.cluster.coordinator.WriteAdmission;
import dev.rondo.cluster.forward.Forwarder;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.quorum.ReplicaAvailability;
import dev.rondo.cluster.quorum.WaitPolicy;
import dev.rondo.cluster.read.Reads;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The parts of a node that its transactions use. */
public record Parts(
    ClusterState state,
    Replica local,
    Timers timers,
    Forwarder forwarder,
    WaitPolicy waitPolicy,
    ReplicaAvailability availability,
    SlotLeases leases,
    Reads reads,
    WriteAdmission writes,
    CoordinatedWrites coordinated,
    CloneDelivery clones) {
  /** The pause after a failure; holders change within half a second. */
  static final long RETRY_MILLIS = 20;

  /** Requests for more keys at once could fill the limits of open requests. */
  static final int KEYS_AT_ONCE = 128;

  private static final long NANOS_PER_KEY = 200_000;

  /** A second for 8 MB. */
  private static final long NANOS_PER_BYTE = 120;

  /** The deadline of a step that begins now. */
  long deadline(int keys, long valueBytes) {
    return waitPolicy.deadline() + keys * NANOS_PER_KEY + valueBytes * NANOS_PER_BYTE;
  }

  /** Whether there is time for a pause and another attempt. */
  boolean hasTime(long deadlineNanos) {
    return timers.deadlineIn(RETRY_MILLIS) - deadlineNanos < 0;
  }

  /** Divides items by their keys into those that one write can take. */
  <I> Collection<List<I>> byCoordinator(List<I> items, Function<I, Key> key) {
    return state.keepsTogether() || items.size() == 1
        ? List.of(items)
        : grouped(items, item -> key.apply(item).slot()).values();
  }

  /** Keeps the order, so that a simulation replays. */
  static <I, G> Map<G, List<I>> grouped(List<I> items, Function<I, G> group) {
    Map<G, List<I>> groups = new LinkedHashMap<>();
    items.forEach(
        item -> groups.computeIfAbsent(group.apply(item), first -> new ArrayList<>(2)).add(item));
    return groups;
  }

  /** Whether a failure shows that its request has changed nothing. */
  static boolean didNothing(Throwable cause) {
    return cause instanceof ClusterException known && known.kind() != ClusterException.Kind.TIMEOUT;
  }

  static List<Key> keysOf(List<UsedKey> used) {
    return used.stream().map(UsedKey::key).toList();
  }

  static long bytesOf(List<UsedKey> used) {
    return used.stream().mapToLong(UsedKey::valueBytes).sum();
  }
}
