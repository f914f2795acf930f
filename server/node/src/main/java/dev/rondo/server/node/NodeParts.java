package dev.rondo.server.node;

import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.server.admin.capacity.BigKeys;
import dev.rondo.server.admin.clustermetadata.NodeMetadata;
import dev.rondo.server.admin.limits.MaxMemoryConfig;
import dev.rondo.server.admin.metrics.CountedEvents;
import dev.rondo.server.admin.metrics.ServerStatistics;
import dev.rondo.server.admin.status.CommandMetrics;
import dev.rondo.server.admin.status.NodeCapacity;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.connection.ClientLine;
import dev.rondo.server.command.dispatch.Audit;
import dev.rondo.server.command.dispatch.CommandChecks;
import dev.rondo.server.command.dispatch.CommandReports;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.dispatch.MinReplicas;
import dev.rondo.server.command.scripting.runtime.ScriptCache;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.EvictionSettings;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.keyspace.events.KeyspaceNotifications;
import dev.rondo.server.keyspace.eviction.MaxMemory;
import dev.rondo.server.keyspace.expiry.ExpiredFields;
import dev.rondo.server.process.BusyTime;
import dev.rondo.server.process.WholeFile;
import dev.rondo.server.session.ClientPause;
import dev.rondo.storage.background.BackgroundBudget;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.expiry.ExpiryRules.ExpiryListener;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The parts of a node that commands work with.
 *
 * @param bigKeys the largest values of this node
 * @param dataLimits enforces {@code maxmemory}
 */
record NodeParts(
    NodeBase base,
    Clients clients,
    OtherNodes others,
    CommandMetrics metrics,
    BigKeys bigKeys,
    ScriptCache scripts,
    MaxMemoryConfig dataLimits,
    Snapshots snapshots,
    NodeMetadata nodeMetadata,
    NodeCapacity capacity) {
  /** Creates the parts and connects them. None serves a request yet. */
  static NodeParts open(NodeBase base) throws IOException {
    Clients clients = Clients.open(base);
    OtherNodes others = OtherNodes.open(base, clients);
    CommandMetrics metrics = CommandMetrics.of(base.config(), base.clock(), System::nanoTime);
    BackgroundBudget budget = base.resources().add(base.store().budget(), BackgroundBudget::lift);
    budget.follow(
        base.loops().forRequests(),
        () ->
            metrics.server().allReads() + others.forwardedCommands() + others.replicatedBatches());
    budget.saturation().follow(base.loops().forRequests().stream().map(BusyTime::of).toList());
    MaxMemoryConfig dataLimits =
        new MaxMemoryConfig(
            base.config(),
            base.store(),
            maxMemory(base, others, clients.pause(), metrics.server()),
            WholeFile.maxmemory(base.directory()),
            others::refusesData);
    NodeMetadata nodeMetadata =
        new NodeMetadata(
            base.config(),
            base.background(),
            base.data().metadata(),
            clients.users().users(),
            others,
            dataLimits,
            base.audit());
    NodeParts parts =
        new NodeParts(
            base,
            clients,
            others,
            metrics,
            new BigKeys(),
            new ScriptCache(metrics.server()::scriptEvicted),
            dataLimits,
            Snapshots.open(
                base, new BackupSource(base, others, clients.users().users(), nodeMetadata)),
            nodeMetadata,
            new NodeCapacity(base.config(), base.store(), metrics.load(), dataLimits));
    parts.listenToKeys();
    return parts;
  }

  private static MaxMemory maxMemory(
      NodeBase base, OtherNodes others, ClientPause pause, ServerStatistics statistics) {
    Config config = base.config();
    return new MaxMemory(
        base.store(),
        others.keyspaceOfEviction(),
        others::evicts,
        new MaxMemory.Tuning(
            () -> config.get(EvictionSettings.MAXMEMORY_SAMPLES),
            () -> config.get(EvictionSettings.LFU_LOG_FACTOR),
            () -> config.get(EvictionSettings.LFU_DECAY_TIME)),
        new MaxMemory.Effects() {
          @Override
          public void evicted() {
            statistics.evicted();
          }

          @Override
          public void holdsBack(boolean anything) {
            pause.awaitEviction(anything);
          }
        },
        base.clock(),
        base.replica().hybridClock(),
        new SecureRandom());
  }

  private void listenToKeys() {
    KeyspaceNotifications notifications = others.notifications();

    PutListener local =
        PutListener.all(bigKeys, clients.watched(), clients.blocked(), clients.tracked());
    base.replica().listener(others.withRemoteClients(local));
    base.replica().events(new CountedEvents(notifications, metrics.server()));
    ExpiredFields fields =
        new ExpiredFields(base.store(), others.keyspace(), others::coordinates, clients.pause());
    ExpiryListener listener =
        new ExpiryListener() {
          @Override
          public void removed(Key key, Entry entry) {
            if (notifications.isListening()) {
              base.replica().eventQueue().add(() -> notifications.expired(key, entry));
            }
          }

          @Override
          public void expired(Key key, Entry entry) {
            NodeParts.this.expired(key, entry);
          }

          @Override
          public void needsWrite(Key key) {
            fields.found(key);
          }

          @Override
          public boolean wantsAllExpiredFields() {
            return notifications.publishes(KeyEvent.FIELDS_EXPIRED);
          }
        };
    base.data().expired().listener(listener);
  }

  private void expired(Key key, Entry entry) {
    base.replica().eventQueue().publish();
    if (entry.endsWithFields()) {
      metrics.server().fieldsExpired(entry.expiredFields(Entry.NO_EXPIRY));
    }
    bigKeys.removed(key);
    clients.tracked().changed(key, 0);
    others.expired(key);
  }

  /** Whether new clients are refused. */
  boolean isAtMaxClients() {
    return clients.sessions().count() >= base.clientLimit().ofDataPorts();
  }

  /** The version of Redis that clients see now. */
  String redisVersion() {
    return base.config().get(NetworkSettings.REPORTED_REDIS_VERSION);
  }

  /** Creates the dispatcher for the commands of this node's clients. */
  Dispatcher dispatcher(CommandTable table) {
    InstantSource clock = base.clock();
    ConsistencyConfig policy = new ConsistencyConfig(base.config(), others.keyspace().replicas());
    base.replica().generations().finalDeletionOf(key -> policy.now().hasFinalDeletion(key.bytes()));
    base.replica().generations().sumCountersOf(key -> policy.now().sumsCounters(key.bytes()));
    CommandChecks checks =
        new CommandChecks(
            new AccessControl(
                clients.users().log(),
                base.audit(),
                session -> ClientLine.of(session, clock.millis())),
            clients.pause(),
            dataLimits.maxMemory(),
            new MinReplicas(minReplicas()::get, others::liveReplicas),
            clients.sessions().memory(),
            clock);
    CommandReports reports =
        new CommandReports(
            metrics,
            clients.monitors(),
            new Audit(base.audit(), nodeMetadata.events()::addCommand, nodeMetadata.flushes()::add),
            System::nanoTime);
    return new Dispatcher(
        table,
        others.keyspace(),
        checks,
        reports,
        policy::now,
        others.routing(),
        clients.blocked());
  }

  /** Kept apart from the settings, because every command reads it. */
  private AtomicInteger minReplicas() {
    Config config = base.config();
    AtomicInteger wanted = new AtomicInteger();
    Runnable update = () -> wanted.set(StorageSettings.minReplicas(config));
    update.run();
    config.onChange(StorageSettings.MIN_REPLICAS_TO_WRITE, _ -> update.run());
    config.onChange(StorageSettings.MIN_REPLICAS_MAX_LAG, _ -> update.run());
    return wanted;
  }
}
