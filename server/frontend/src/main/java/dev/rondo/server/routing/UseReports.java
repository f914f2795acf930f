package dev.rondo.server.routing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells leaseholders, which choose the keys to evict, of the reads that bypass them: reads at a low
 * consistency level or in another data centre. Reports are batched, and may be lost. Above a fixed
 * rate they are a sample, so that fast reads stay fast. Thread-safe.
 */
final class UseReports {
  static final int MAX_KEYS_PER_TICK = 2500;
  private static final int MAX_KEY_BYTES = 1024;

  private final Peers peers;
  private final ClusterState state;
  private final Set<NodeId> awaited = ConcurrentHashMap.newKeySet();

  @GuardedBy("this")
  private Set<Key> keys = new LinkedHashSet<>();

  private volatile boolean isFull;

  UseReports(Peers peers) {
    this.peers = peers;
    this.state = peers.state();
  }

  /** Notes the keys of a command that does not run on their leaseholder. */
  void bypassed(RoutedCall read) {
    if (!isFull && usesValues(read.command.spec()) && !read.session.noTouch()) {
      add(read.keys());
    }
  }

  /** Whether a command counts as an access. As in Redis, TTL, OBJECT and MEMORY USAGE do not. */
  private static boolean usesValues(CommandSpec spec) {
    return (spec.group() != CommandGroup.GENERIC && spec.group() != CommandGroup.SERVER)
        || spec.name().equals("touch");
  }

  private synchronized void add(List<Key> used) {
    for (Key key : used) {
      if (!isFull
          && key.bytes().length <= MAX_KEY_BYTES
          && keys.add(key)
          && keys.size() == MAX_KEYS_PER_TICK) {
        isFull = true;
      }
    }
  }

  private synchronized Set<Key> take() {
    Set<Key> taken = keys;
    keys = new LinkedHashSet<>();
    isFull = false;
    return taken;
  }

  /** Sends the reports, except to nodes that have not answered the last one. */
  void tick() {
    Map<NodeId, List<Key>> byNode = new LinkedHashMap<>();
    for (Key key : take()) {
      NodeId leaseholder = state.writeCoordinator(key.slot());
      if (leaseholder != null && !leaseholder.equals(state.self())) {
        byNode.computeIfAbsent(leaseholder, _ -> new ArrayList<>()).add(key);
      }
    }
    byNode.forEach((node, used) -> {
      if (awaited.add(node)) {
        peers.tell(List.of(node), new ForwardRequest.Used(used), _ -> awaited.remove(node));
      }
    });
  }
}
