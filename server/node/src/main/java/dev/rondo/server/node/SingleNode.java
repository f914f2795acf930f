package dev.rondo.server.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.cluster.data.undo.FlushUndo;
import dev.rondo.cluster.data.undo.SingleUndo;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.request.scratch.LocalTransaction;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.server.acl.Sharing;
import dev.rondo.server.admin.backup.Manifest;
import dev.rondo.server.admin.commands.ConfigSetListener;
import dev.rondo.server.admin.status.ClusterView;
import dev.rondo.server.admin.status.Service;
import dev.rondo.server.command.cluster.ClusterControl;
import dev.rondo.server.command.dispatch.CommandRouting;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.dispatch.LocalRouting;
import dev.rondo.server.command.pubsub.Broadcast;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.edge.sentinel.Candidacy;
import dev.rondo.server.edge.sentinel.Candidate;
import dev.rondo.server.edge.sentinel.SoleCandidacy;
import dev.rondo.server.keyspace.events.ExpiryPublisher;
import dev.rondo.server.keyspace.events.KeyspaceNotifications;
import dev.rondo.server.keyspace.events.RemoteSubscribers;
import dev.rondo.server.metadata.Exchange;
import dev.rondo.server.routing.Batches;
import dev.rondo.storage.key.Key;
import io.micrometer.core.instrument.MeterRegistry;
import org.jspecify.annotations.Nullable;

/** A node without a cluster: it has all keys, and nothing to share. */
final class SingleNode implements OtherNodes {
  private final NodeBase base;
  private final KeyspaceNotifications notifications;

  SingleNode(NodeBase base, Clients clients) {
    this.base = base;
    this.notifications =
        new KeyspaceNotifications(
            clients.subscriptions(), RemoteSubscribers.NONE, ExpiryPublisher.ALONE);
  }

  @Override
  public Keyspace keyspace() {
    return base.replica().keyspace();
  }

  @Override
  public FlushUndo undo() {
    return new SingleUndo(base.replica(), base.config().get(StorageSettings.DATABASES));
  }

  @Override
  public CommandRouting routing() {
    return new LocalRouting(Batches.OF_SINGLE_NODE);
  }

  @Override
  public boolean coordinates(int slot) {
    return true;
  }

  @Override
  public boolean needsOneSlot() {
    return false;
  }

  @Override
  public OpenTransaction.Factory transactions() {
    return LocalTransaction.of(base.replica());
  }

  @Override
  public @Nullable Ring ring() {
    return null;
  }

  @Override
  public @Nullable ClusterControl control(NodeDoctor doctor) {
    return null;
  }

  @Override
  public Service service() {
    return Service.FULL;
  }

  @Override
  public ClusterView clusterView() {
    return new ClusterView.Alone(new NodeId(base.store().actor()));
  }

  @Override
  public int liveNodes() {
    return 1;
  }

  @Override
  public int liveReplicas(int slot) {
    return 1;
  }

  @Override
  public Broadcast broadcast() {
    return Broadcast.NONE;
  }

  @Override
  public KeyspaceNotifications notifications() {
    return notifications;
  }

  @Override
  public PutListener withRemoteClients(PutListener local) {
    return local;
  }

  @Override
  public void expired(Key key) {}

  @Override
  public Exchange exchange() {
    return Exchange.ALONE;
  }

  @Override
  public Sharing users() {
    return Sharing.NONE;
  }

  @Override
  public void restoreUsers() {}

  @Override
  public ConfigSetListener settings() {
    return ConfigSetListener.NONE;
  }

  @Override
  public Manifest.Origin backupOrigin() {
    return Manifest.Origin.single(base.store().actor());
  }

  @Override
  public void bindMeters(MeterRegistry registry) {}

  @Override
  public void start(Dispatcher dispatcher) {}

  @Override
  public void handOver() {}

  @Override
  public Candidacy candidacy(int port) {
    String host = base.config().get(ClusterSettings.ANNOUNCE_IP);
    return new SoleCandidacy(new Candidate(new NodeId(base.store().actor()), host, port, 0));
  }

  @Override
  public boolean announceStop(long noticeMillis) {
    return false;
  }

  @Override
  public @Nullable NodeAddress successorFor(String clientHost, boolean isEncrypted) {
    return null;
  }
}
