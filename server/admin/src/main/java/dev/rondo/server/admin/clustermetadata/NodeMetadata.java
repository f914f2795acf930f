package dev.rondo.server.admin.clustermetadata;

import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.server.acl.Users;
import dev.rondo.server.admin.commands.ConfigCommands;
import dev.rondo.server.admin.commands.ConfigSetListener;
import dev.rondo.server.admin.commands.ConfigSharing;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.admin.limits.MaxMemoryConfig;
import dev.rondo.server.audit.AuditLog;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.SettingScope;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.metadata.Exchange;
import dev.rondo.server.metadata.Items;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.StoreException;
import java.io.UncheckedIOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the {@link Metadata} with this node's settings, its disk and the other nodes.
 * Thread-safe.
 */
public final class NodeMetadata implements ConfigSharing.Cluster, ConfigCommands.Setter {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMetadata.class);

  /** The users carry this to the other nodes. */
  private static final Set<Setting<?>> SHARED_OTHERWISE = Set.of(NetworkSettings.REQUIREPASS);

  private static final Set<Namespace> NAMESPACES =
      EnumSet.range(Namespace.NAMES, Namespace.COMMANDS);

  /** Before that, gossip may not have named all live nodes. */
  private static final int FIRST_OBSERVED_TICK = 5;

  /** The other nodes, which have the same metadata. */
  public interface Others {
    /** The current ring; null if there is none. */
    @Nullable Ring ring();

    /** Shares the metadata. */
    Exchange exchange();

    /** Shares the settings that belong to the whole cluster. */
    ConfigSetListener settings();
  }

  private final Config config;
  private final Executor background;
  private final Metadata metadata;
  private final Users users;
  private final Others others;
  private final ConfigSetListener afterSet;
  private final SharedSettings settings;
  private final EventList events;
  private final FlushEvents flushes;
  private final AuditLog audit;

  /** This node as of the latest tick; null before the first. */
  private volatile Layout.@Nullable Node self;

  // Used only by the thread that ticks.
  private long ticks;
  private List<String> auditedRing = List.of();
  private boolean isFailing;

  public NodeMetadata(
      Config config,
      Executor background,
      Metadata metadata,
      Users users,
      Others others,
      MaxMemoryConfig limits,
      AuditLog audit) {
    this.audit = audit;
    this.config = config;
    this.background = background;
    this.metadata = metadata;
    this.users = users;
    this.others = others;
    this.afterSet = limits.confirmedBy(others.settings(), background);
    ConfigSetListener onlyHere = limits.confirmedBy(ConfigSetListener.NONE, background);
    this.settings =
        new SharedSettings(metadata, config, changes -> onlyHere.changed(changes, () -> {}));
    this.events = new EventList(metadata);
    this.flushes =
        new FlushEvents(metadata, events, () -> config.get(StorageSettings.FLUSH_UNDO_TIME));
  }

  public SharedSettings settings() {
    return settings;
  }

  public EventList events() {
    return events;
  }

  public FlushEvents flushes() {
    return flushes;
  }

  /** To be called once a second, on a thread that may wait for the disk. */
  public void tick(Layout layout) {
    String name = config.get(ClusterSettings.NODE_NAME);
    if (!name.equals(events.nameOf(layout.self()))) {
      metadata.put(Namespace.NAMES, layout.self().toString(), name);
    }
    if (self == null) {
      events.started(layout.own());
    }
    self = layout.own();
    if (++ticks >= FIRST_OBSERVED_TICK && others.ring() != null) {
      events.observe(layout);
    }
    auditRing(layout);
    if (metadata.isChanged() && save()) {
      others.exchange().show(metadata.items().only(NAMESPACES::contains), () -> {});
    }
  }

  /** Joins and automatic replacements change the ring without a command. */
  private void auditRing(Layout layout) {
    List<String> ring =
        layout.ringNodes().stream().map(node -> node.id().toString()).sorted().toList();
    if (others.ring() != null && !ring.equals(auditedRing)) {
      auditedRing = ring;
      audit.succeeded("", "", "RING", ring);
    }
  }

  /** Records the node's shutdown. To be called after the last tick. */
  public void stop() {
    Optional.ofNullable(self).ifPresent(events::stopped);
    save();
  }

  /** Writes the latest events; false if the disk refuses them. */
  private boolean save() {
    try {
      metadata.save();
      isFailing = false;
    } catch (UncheckedIOException | StoreException e) {
      if (!isFailing) {
        LOG.warn("the metadata cannot be written", e);
      }
      isFailing = true;
    }
    return !isFailing;
  }

  @Override
  public void set(List<Config.Change> changes, boolean isForAllNodes, Runnable done) {
    Predicate<Setting<?>> isNoted =
        setting ->
            switch (SettingScope.of(setting)) {
              case NODE -> false;
              case SERVER -> isForAllNodes;
              case CLUSTER ->
                  ClusterSettings.isCluster(config) && !SHARED_OTHERWISE.contains(setting);
            };
    Items noted = settings.share(changes, Namespace.TRANSIENT_SETTINGS, isNoted);
    afterSet.changed(changes, noted.isEmpty() ? done : () -> others.exchange().show(noted, done));
  }

  @Override
  public void share(List<Config.Change> changes, Completion<Done> done) {
    var _ =
        settings.share(changes, Namespace.SETTINGS, setting -> !SHARED_OTHERWISE.contains(setting));
    if (changes.stream().anyMatch(change -> change.isOf(NetworkSettings.REQUIREPASS))) {
      users.passwordRequired(); // also if the setting had this value already
    }
    afterSet.changed(changes, () -> publish(done));
  }

  @Override
  public void unshare(List<String> names, Completion<Long> done) {
    long count = 0;
    for (String name : names) {
      count += settings.unshare(name) ? 1 : 0;
    }
    publish(new AllOf<>(1, count, done));
  }

  @Override
  public Map<String, String> shared() {
    return settings.values();
  }

  private void publish(Completion<Done> done) {
    metadata.publish(NAMESPACES, background, others.exchange(), done);
  }
}
