package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.request.coordinator.SettledCluster;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.resp.RequestLimits;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.routing.peer.ForwardCodec;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.routing.peer.RoutingSettings;
import dev.rondo.server.routing.tracking.RemoteTracking;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two nodes, each key on the first of them alone; the second has clients that cache. */
final class RemoteTrackingTest {
  private static final NodeId HOLDER = new NodeId(1);
  private static final NodeId WATCHER = new NodeId(2);
  private static final long SECOND = 1_000_000_000;

  private final Set<NodeId> gone = new HashSet<>();
  private final Map<NodeId, RemoteTracking> nodes = new TreeMap<>();
  private final List<String> told = new ArrayList<>();
  private boolean caching = true;
  private boolean cut;
  private List<NodeId> replicas = List.of(HOLDER);
  private long nanos = 100 * SECOND;

  @BeforeEach
  void start() {
    restart(HOLDER, PutListener.NONE);
    restart(WATCHER, new Client());
  }

  private void restart(NodeId node, PutListener clients) {
    nodes.put(
        node,
        new RemoteTracking(
            new Peers(
                new View(node),
                new Wire(),
                (_, _) -> () -> {},
                () -> nanos,
                RoutingSettings.DEFAULT),
            replicas.size(),
            clients,
            () -> told.add("all")));
  }

  private RemoteTracking node(NodeId id) {
    return Objects.requireNonNull(nodes.get(id));
  }

  private RemoteTracking holder() {
    return node(HOLDER);
  }

  private RemoteTracking watcher() {
    return node(WATCHER);
  }

  private void tick() {
    nanos += 3 * SECOND;
    nodes.values().forEach(RemoteTracking::tick);
  }

  private final class Client implements PutListener {
    @Override
    public boolean isListening() {
      return caching;
    }

    @Override
    public void flushed() {}

    @Override
    public void removed(Key key) {}

    @Override
    public void put(Key key, Entry entry) {}

    @Override
    public void swapped() {}

    @Override
    public void changed(Key key, long origin) {
      told.add(Bytes.text(key.bytes()));
    }
  }

  private final class Wire implements Forwarder {
    @Override
    public void forward(NodeId to, byte[] command, Completion<byte[]> done) {
      if (cut || gone.contains(to)) {
        done.failure(new ClusterException(ClusterException.Kind.TIMEOUT, "cut"));
        return;
      }
      ForwardRequest request = ForwardCodec.decode(command, RequestLimits.DEFAULT);
      if (request instanceof ForwardRequest.Watch watch) {
        done.success(ForwardReplyCodec.number(node(to).watched(watch.watcher()) ? 1 : 0));
      } else {
        node(to).heard(((ForwardRequest.Changed) request).keys());
        done.success(new byte[0]);
      }
    }
  }

  private final class View implements SettledCluster {
    private final NodeId self;

    View(NodeId self) {
      this.self = self;
    }

    @Override
    public NodeId self() {
      return self;
    }

    @Override
    public long epoch() {
      return 1;
    }

    @Override
    public List<NodeId> replicas(int slot) {
      return replicas;
    }

    @Override
    public Iterable<NodeId> fallbacks(int slot) {
      return List.of(WATCHER);
    }

    @Override
    public boolean isLive(NodeId node) {
      return !gone.contains(node);
    }

    @Override
    public boolean isCaughtUp(NodeId node) {
      return true;
    }

    @Override
    public @Nullable NodeAddress addressOf(NodeId node) {
      return null;
    }

    @Override
    public String dataCentreOf(NodeId node) {
      return "";
    }
  }

  private static Key key(String name) {
    return new Key(0, Bytes.of(name));
  }

  private boolean begin() {
    boolean[] begun = {false};
    watcher().begin(() -> begun[0] = true);
    return begun[0];
  }

  @Test
  void watcherIsNotifiedOfKeysWithoutLocalCopy() {
    holder().changed(key("before"), 0);
    assertThat(begin()).isTrue();
    holder().changed(key("k"), 0);
    tick();
    holder().changed(key("l"), 0);
    assertThat(told).containsExactly("k", "l");
  }

  @Test
  void replicaOfAllKeysInvalidatesEverythingWhenACoordinatorFails() {
    replicas = List.of(HOLDER, WATCHER);
    start();
    begin();
    tick();

    gone.add(HOLDER);
    tick();
    tick();

    assertThat(told).containsExactly("all");
  }

  @Test
  void unusedRegistrationEnds() {
    begin();
    caching = false;
    for (int i = 0; i < 5; i++) {
      tick();
    }
    holder().changed(key("k"), 0);
    assertThat(told).isEmpty();
    assertThat(holder().isListening()).isFalse();
  }

  @Test
  void undeliveredInvalidationInvalidatesEverything() {
    begin();
    tick();
    cut = true;
    holder().changed(key("lost"), 0);
    cut = false;
    assertThat(told).isEmpty();
    tick();
    assertThat(told).containsExactly("all");
    holder().changed(key("k"), 0);
    tick();
    assertThat(told).containsExactly("all", "k");
  }

  @Test
  void aTellerThatRestartedMayHaveMissedSomething() {
    begin();
    tick();
    restart(HOLDER, PutListener.NONE);
    holder().changed(key("lost"), 0);
    tick();
    assertThat(told).containsExactly("all");
  }

  @Test
  void aTellerThatDiedMayHaveTakenSomethingWithIt() {
    begin();
    tick();
    gone.add(HOLDER);
    tick();
    assertThat(told).containsExactly("all");
    gone.clear();
    tick();
    holder().changed(key("k"), 0);
    assertThat(told).containsExactly("all", "k");
  }
}
