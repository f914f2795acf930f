package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.Sleeper;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.ClusterMaster;
import dev.rondo.server.tools.client.Server;
import dev.rondo.server.tools.client.ServerInfo;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a Redis server has the data that applications use: it has kept its role and its
 * slots, and a replica is not stale. Equal keys prove nothing if they are those of a former master.
 * Not thread-safe.
 */
final class RoleWatch {
  /** For servers that are only asked about the watched one. */
  private static final int PEER_TIMEOUT_MILLIS = 5_000;

  /** Longer than the interval of a master's pings. */
  private static final long CATCH_UP_MILLIS = 15_000;

  private static final Duration POLL = Duration.ofMillis(20);
  private static final int MAX_REPLICAS = 256;
  private static final int MAX_CHAIN = 8;
  private static final Pattern REPLICA = Pattern.compile("ip=([^,]+),port=([1-9]\\d{0,4}),.*");

  private final Endpoint endpoint;
  private final ClusterMaster master;
  private final Problems problems;
  private final InstantSource clock;
  private final Sleeper sleeper;
  private final boolean wasReplica;
  private final Set<ServerAddress> replicas = new LinkedHashSet<>();

  /**
   * @param master the endpoint's server, or one of the masters of its cluster
   * @throws IOException if the server is not usable now
   */
  RoleWatch(
      Endpoint endpoint,
      ClusterMaster master,
      Problems problems,
      InstantSource clock,
      Sleeper sleeper)
      throws IOException {
    this.endpoint = endpoint;
    this.master = master;
    this.problems = problems;
    this.clock = clock;
    this.sleeper = sleeper;
    try (Server server = Server.open(master.address())) {
      this.wasReplica = server.info().isReplica() && !endpoint.hasSentinels();
      var _ = check(server, true);
    }
  }

  /** The current address of the server. */
  ServerAddress locate() throws IOException {
    return endpoint.hasSentinels() ? endpoint.locate() : master.address();
  }

  ServerAddress firstAddress() {
    return master.address();
  }

  boolean hasSlotOf(Key key) {
    return master.slots().get(key.slot());
  }

  /**
   * The checks that may run every second.
   *
   * @param isUrgent whether a replica without a master is a permanent failure
   * @return the current INFO
   * @throws IOException a permanent one, unless the state may pass or a Sentinel has a new master
   */
  ServerInfo check(Server server, boolean isUrgent) throws IOException {
    ServerInfo now = ServerInfo.ask(server.connection(0, 0));
    ServerAddress address = server.address();
    if (now.isRondo()) {
      return now;
    }
    if (now.isRedisCluster()) {
      requireSameSlots(server);
    }
    if (endpoint.hasSentinels()) {
      if (now.isReplica() || !endpoint.locate().equals(address)) {
        throw new IOException(address + " is no longer the master " + endpoint);
      }
    } else if (now.isReplica() != wasReplica) {
      throw ServerErrorException.permanent(
          wasReplica
              ? address + " is no longer a replica, so it may lack changes of its former master"
              : "%s is no longer the master, but a replica of %s"
                  .formatted(address, masterOf(address, now)));
    }
    requireLink(address, now, isUrgent);
    replicasOf(address, now).stream().limit(MAX_REPLICAS - replicas.size()).forEach(replicas::add);
    return now;
  }

  private void requireSameSlots(Server server) throws IOException {
    if (!server.clusterMasters().contains(master)) {
      throw clusterChanged(master.address() + " is no longer the master of the same slots");
    }
    // the keys of such a slot are on two masters
    if (server
        .connection(0, 0)
        .call("CLUSTER", "NODES")
        .toString()
        .lines()
        .anyMatch(line -> line.contains("->-") || line.contains("-<-"))) {
      throw clusterChanged(master.address() + " is migrating a slot");
    }
  }

  static ServerErrorException clusterChanged(@Nullable String how) {
    return ServerErrorException.permanent(
        "the cluster has changed its masters or slots, and the copy is not complete: " + how);
  }

  private static void requireLink(ServerAddress address, ServerInfo info, boolean isUrgent)
      throws IOException {
    if (info.isReplica() && !info.text("master_link_status").equals("up")) {
      String stale =
          "%s is stale: it is a replica that has lost its master %s"
              .formatted(address, masterOf(address, info));
      throw isUrgent ? ServerErrorException.permanent(stale) : new IOException(stale);
    }
  }

  /**
   * The checks for the end, after the last write of the application.
   *
   * @return an INFO whose replication offset includes that write
   */
  ServerInfo confirm(Server server) throws IOException {
    ServerInfo now = check(server, true);
    if (now.isRondo() || endpoint.hasSentinels()) {
      return now;
    } else if (now.isReplica()) {
      return awaitMaster(server, now);
    }
    Set<ServerAddress> connected = replicasOf(server.address(), now);
    for (ServerAddress replica : replicas) {
      if (!connected.contains(replica)) {
        requireNotPromoted(replica, now);
      }
    }
    return now;
  }

  /** After a failover, the old master keeps its role until a Sentinel reconfigures it. */
  private void requireNotPromoted(ServerAddress replica, ServerInfo own) throws IOException {
    Optional<ServerInfo> peer = askPeer(replica, "whether that former replica was promoted");
    if (peer.isPresent()
        && !peer.get().isReplica()
        && peer.get().text("master_replid2").equals(own.replicationId())) {
      throw ServerErrorException.permanent(
          "%s is no longer the master: its replica %s was promoted. Name that, or a Sentinel"
              .formatted(master.address(), replica));
    }
  }

  /** Waits until a replica has what its master has now. */
  private ServerInfo awaitMaster(Server server, ServerInfo start) throws IOException {
    ServerAddress address = server.address();
    ServerInfo top = start;
    for (int depth = 0; top.isReplica() && depth < MAX_CHAIN; depth++) {
      address = masterOf(address, top);
      Optional<ServerInfo> peer = askPeer(address, "how far its replica is behind");
      if (peer.isEmpty()) {
        break;
      }
      top = peer.get();
      requireLink(address, top, true);
    }
    // without an answer, the master's next ping at least shows that the link works
    long goal = top.replicationOffset() + (top.isReplica() ? 1 : 0);
    long deadline = clock.millis() + CATCH_UP_MILLIS;
    for (ServerInfo now = start; ; now = check(server, true)) {
      if (now.replicationOffset() >= goal && now.replicationId().equals(top.replicationId())) {
        return now;
      } else if (clock.millis() > deadline) {
        throw ServerErrorException.permanent(
            "%s is stale: it is a replica that does not catch up with its master %s"
                .formatted(server.address(), address));
      }
      sleeper.sleep(POLL);
    }
  }

  private Optional<ServerInfo> askPeer(ServerAddress peer, String question) {
    try (Server server = Server.open(peer.withTimeout(PEER_TIMEOUT_MILLIS))) {
      return Optional.of(server.info());
    } catch (IOException e) {
      problems.warn("%s cannot be asked %s: %s".formatted(peer, question, e.getMessage()));
      return Optional.empty();
    }
  }

  private static ServerAddress masterOf(ServerAddress replica, ServerInfo info) {
    return replica.at(info.text("master_host"), Integer.parseInt(info.text("master_port")));
  }

  /** Leaves out those without a port, such as a {@link ReplicationFeed}. */
  private static Set<ServerAddress> replicasOf(ServerAddress address, ServerInfo info) {
    Set<ServerAddress> all = new LinkedHashSet<>();
    for (int i = 0; !info.text("slave" + i).isEmpty(); i++) {
      Matcher replica = REPLICA.matcher(info.text("slave" + i));
      if (replica.matches()) {
        all.add(address.at(replica.group(1), Integer.parseInt(replica.group(2))));
      }
    }
    return all;
  }
}
