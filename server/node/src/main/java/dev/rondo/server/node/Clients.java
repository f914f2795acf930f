package dev.rondo.server.node;

import dev.rondo.server.admin.metrics.NodeStats;
import dev.rondo.server.command.access.UsersConfig;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.keyspace.blocking.BlockedClients;
import dev.rondo.server.process.ThreadScheduler;
import dev.rondo.server.session.ClientMemory;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Monitors;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.server.session.WatchTable;
import dev.rondo.server.session.tracking.TrackedKeys;
import dev.rondo.storage.key.Key;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What a node knows about its clients.
 *
 * @param blocked clients that wait in commands such as BLPOP
 * @param tracked the keys that clients have cached
 * @param watched the keys that the clients of a single node watch
 * @param housekeeping ends pauses and disconnects idle clients
 */
record Clients(
    Sessions sessions,
    UsersConfig users,
    Monitors monitors,
    Subscriptions subscriptions,
    ClientPause pause,
    BlockedClients blocked,
    TrackedKeys tracked,
    WatchTable watched,
    Housekeeping housekeeping) {
  /** In a cluster a notification may be lost, so a blocked client checks its keys this often. */
  private static final long RECHECK_MILLIS = 1000;

  /** How long after its reply a write may reach a healthy replica: a request's timeout. */
  private static final long LATE_NANOS = 2_000_000_000;

  static Clients open(NodeBase base) {
    Config config = base.config();
    InstantSource clock = base.clock();
    boolean alone = !ClusterSettings.isCluster(config);
    ClientMemory memory =
        new ClientMemory(base.memory().clientBytes(), base.memory().regionBytes());
    Sessions sessions =
        alone ? new Sessions(memory) : Sessions.ofMember(memory, new SecureRandom());
    base.store().chargeLargeReads(memory::holdRead);
    ClientPause pause = new ClientPause(clock);
    ThreadScheduler timer =
        base.resources().add(new ThreadScheduler("rondo-blocking"), ThreadScheduler::close);
    TrackedKeys tracked =
        new TrackedKeys(
            sessions,
            () -> config.get(NetworkSettings.TRACKING_TABLE_MAX_KEYS),
            alone ? () -> 0 : base.data().replica()::nextHybridTime,
            System::nanoTime,
            alone ? 0 : LATE_NANOS);
    config.onChange(
        NetworkSettings.TRACKING_TABLE_MAX_KEYS, _ -> base.background().execute(tracked::makeRoom));
    Housekeeping housekeeping =
        new Housekeeping(
            pause::tick, () -> sessions.disconnectIdle(config.get(NetworkSettings.TIMEOUT), clock));
    return new Clients(
        sessions,
        new UsersConfig(config, clock),
        new Monitors(clock),
        new Subscriptions(),
        pause,
        new BlockedClients(timer, System::nanoTime, alone ? 0 : RECHECK_MILLIS),
        tracked,
        new WatchTable(base.replica().keyspace()),
        base.resources().add(housekeeping, Housekeeping::close));
  }

  /** Forgets what a client waited for, had cached and watched. */
  void disconnected(Session session) {
    blocked.disconnected(session);
    tracked.disable(session);
    session.multi().unwatch();
  }

  /** The current numbers of clients, for INFO and metrics. */
  NodeStats.Clients stats() {
    long subscribers = 0;
    long watching = 0;
    Set<Key> watched = new HashSet<>();
    for (Session session : sessions.all()) {
      List<Key> keys = session.multi().watched().keys();
      watched.addAll(keys);
      watching += keys.isEmpty() ? 0 : 1;
      subscribers += session.subscriptions().any() ? 1 : 0;
    }
    return new NodeStats.Clients(
        sessions.count(),
        pause.waitingCount() + blocked.count(),
        blocked.keyCount(),
        tracked.clients(),
        subscriptions.count(SubscriptionKind.CHANNEL),
        subscriptions.count(SubscriptionKind.PATTERN),
        subscriptions.count(SubscriptionKind.SHARD_CHANNEL),
        tracked.keys(),
        tracked.items(),
        tracked.prefixes(),
        subscribers,
        watching,
        watched.size(),
        sessions.memory().heldBytes());
  }
}
