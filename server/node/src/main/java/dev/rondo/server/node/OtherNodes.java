package dev.rondo.server.node;

import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.cluster.data.undo.FlushUndo;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.cluster.time.ClusterClock;
import dev.rondo.server.admin.backup.BackupRing;
import dev.rondo.server.admin.backup.Manifest;
import dev.rondo.server.admin.backup.OwnedSlots;
import dev.rondo.server.admin.clustermetadata.NodeMetadata;
import dev.rondo.server.admin.status.ClusterView;
import dev.rondo.server.admin.status.Service;
import dev.rondo.server.command.access.UsersConfig;
import dev.rondo.server.command.cluster.ClusterControl;
import dev.rondo.server.command.dispatch.CommandRouting;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.pubsub.Broadcast;
import dev.rondo.server.edge.drain.Drain;
import dev.rondo.server.edge.sentinel.Candidacy;
import dev.rondo.server.keyspace.events.KeyspaceNotifications;
import dev.rondo.storage.key.Key;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Everything in which a member of a cluster ({@link ClusterMember}) differs from a node without one
 * ({@link SingleNode}). Thread-safe.
 */
interface OtherNodes extends Drain.Successors, UsersConfig.Others, NodeMetadata.Others {
  /**
   * Returns the implementation that the settings ask for.
   *
   * @throws IOException when the port for other nodes is not available
   */
  static OtherNodes open(NodeBase base, Clients clients) throws IOException {
    return base.clock() instanceof ClusterClock clock
        ? new ClusterMember(base, clients, clock)
        : new SingleNode(base, clients);
  }

  /** Calls a listener, with the reason, if this node must not go on running. */
  default void whenRefused(Consumer<String> listener) {}

  /** All keys, wherever they are stored. */
  Keyspace keyspace();

  /** Undoes FLUSHALL and FLUSHDB. */
  FlushUndo undo();

  /** Sends commands to the node that must run them. */
  CommandRouting routing();

  /** Whether this node coordinates a slot, and so does what must happen only once. */
  boolean coordinates(int slot);

  /** The keys as eviction deletes them. */
  default Keyspace keyspaceOfEviction() {
    return keyspace();
  }

  /** Whether this node evicts the keys of a slot. */
  default boolean evicts(int slot) {
    return coordinates(slot);
  }

  /** Notes whether this node refuses new data because of their limit; called regularly. */
  default void refusesData(boolean refuses) {}

  /** Whether a transaction or script must stay within one slot. */
  boolean needsOneSlot();

  /** Opens the transactions of scripts. */
  OpenTransaction.Factory transactions();

  /** What the CLUSTER commands use; null if they are refused. */
  @Nullable ClusterControl control(NodeDoctor doctor);

  /** What this node can serve now. */
  Service service();

  /** This node's place among the others, for the doctor. */
  ClusterView clusterView();

  /** The number of reachable nodes, including this one. */
  int liveNodes();

  /** How many of a slot's replicas are live. */
  int liveReplicas(int slot);

  /** Sends published messages to the subscribers of other nodes. */
  Broadcast broadcast();

  /** Publishes keyspace events to the subscribers of all nodes. */
  KeyspaceNotifications notifications();

  /** Extends a listener so that clients of other nodes are notified of changed keys, too. */
  PutListener withRemoteClients(PutListener local);

  /** Notifies the clients of other nodes that have cached an expired key. */
  void expired(Key key);

  /** The users for whom this node's configuration differs from the cluster. */
  default List<String> outdatedUsers() {
    return List.of();
  }

  /** Changes the ring; null if there is none. */
  default @Nullable RingAdmin admin() {
    return null;
  }

  /** How a backup describes this node and its cluster. */
  Manifest.Origin backupOrigin();

  /** Which nodes a backup needs, with the number of this node's keys. */
  default BackupRing backupRing(long keys) {
    return BackupRing.single(backupOrigin().node(), keys);
  }

  /** Whether this node's disk may have gone back in time, and it has not caught up yet. */
  default boolean isRecovering() {
    return false;
  }

  /** The slots whose rows a backup of this node restores. */
  default BitSet ownedSlots() {
    return OwnedSlots.all();
  }

  /** How many commands other nodes have forwarded to this one. */
  default long forwardedCommands() {
    return 0;
  }

  /** How many batches of clients' writes this node has received as a replica. */
  default long replicatedBatches() {
    return 0;
  }

  /** Registers the metrics of the cluster. */
  void bindMeters(MeterRegistry registry);

  /**
   * Starts participating in the cluster. Commands that other nodes forward get the same checks as
   * in this dispatcher.
   */
  void start(Dispatcher dispatcher);

  /**
   * This node among those that clients can be sent to.
   *
   * @param port where it accepts these clients
   */
  Candidacy candidacy(int port);

  /** Passes this node's work to the others before a graceful shutdown, and waits for that. */
  void handOver();
}
