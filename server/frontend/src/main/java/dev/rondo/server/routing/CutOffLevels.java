package dev.rondo.server.routing;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.request.quorum.Availability;
import dev.rondo.storage.key.Slots;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The levels at which this node, after it has served, has long been unable to read most slots.
 * Thread-safe; one thread calls {@link #tick}.
 */
public final class CutOffLevels {
  /** Five seconds, so that a short loss of contact moves no client. */
  static final int PATIENCE_TICKS = 20;

  /** Every 64th slot represents the ring, so that the cost does not grow with the cluster. */
  private static final int STRIDE = 64;

  private final ClusterState state;
  private final BooleanSupplier serves;

  private boolean hasServed;

  /** The replicas and their liveness at the last tick. The levels change only with them. */
  private List<List<NodeId>> lastNodes = List.of();

  /** The tick since which each level is unreadable. */
  private volatile Map<Level, Long> unreadableSince = Map.of();

  private volatile int replicas;
  private volatile long ticks;

  /**
   * @param serves whether this node can read any keys now
   */
  public CutOffLevels(ClusterState state, BooleanSupplier serves) {
    this.state = state;
    this.serves = serves;
  }

  /** Whether this node is cut off at a level. */
  public boolean contains(Level level) {
    // all counts above the number of replicas fail alike
    Long since =
        unreadableSince.get(
            level instanceof Level.Count(int number) && number > replicas
                ? new Level.Count(replicas + 1)
                : level);
    return since != null && ticks - since >= PATIENCE_TICKS;
  }

  /** To be called four times per second. */
  public void tick() {
    hasServed = hasServed || serves.getAsBoolean();
    if (!hasServed) {
      return;
    }
    long now = ticks + 1;
    ticks = now;
    List<List<NodeId>> sample =
        IntStream.range(0, Slots.COUNT / STRIDE).mapToObj(i -> state.replicas(i * STRIDE)).toList();
    ClusterState region = state.scopeOf(Level.Named.LOCAL_QUORUM);
    List<NodeId> all = sample.stream().flatMap(List::stream).distinct().toList();
    List<List<NodeId>> nodes =
        Stream.concat(sample.stream(), Stream.of(state.readers(all), region.readers(all))).toList();
    if (!nodes.equals(lastNodes)) {
      lastNodes = nodes;
      replicas = Math.min(sample.getFirst().size(), Level.Count.MAX - 1);
      Map<Level, Long> before = unreadableSince;
      unreadableSince =
          levels()
              .filter(level -> lacksMost(level, sample))
              .collect(
                  Collectors.toUnmodifiableMap(
                      level -> level, level -> before.getOrDefault(level, now)));
    }
  }

  private Stream<Level> levels() {
    return Stream.concat(
        Arrays.stream(Level.Named.values()),
        IntStream.rangeClosed(1, replicas + 1).mapToObj(Level.Count::new));
  }

  private boolean lacksMost(Level level, List<List<NodeId>> sample) {
    ClusterState scope = state.scopeOf(level);
    long lacking = sample.stream().filter(it -> !Availability.suffices(scope, level, it)).count();
    return 2 * lacking > sample.size();
  }
}
