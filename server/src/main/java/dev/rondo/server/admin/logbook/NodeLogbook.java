package dev.rondo.server.admin.logbook;

import dev.rondo.cluster.AllOf;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.admin.limits.MaxMemoryConfig;
import dev.rondo.server.command.admin.ConfigSharing;
import dev.rondo.server.command.admin.SharedSettings;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.edge.acl.Sharing;
import dev.rondo.server.edge.acl.Users;
import dev.rondo.server.support.catalog.Exchange;
import dev.rondo.server.support.process.WholeFile;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the {@link Logbook} with this node's settings, its disk and the other nodes.
 * Thread-safe.
 */
public final class NodeLogbook implements ConfigSharing.Cluster {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLogbook.class);

  /** The ring and the users carry these to the other nodes. */
  private static final Set<Setting<?>> SHARED_OTHERWISE =
      Set.of(ClusterSettings.KEEP_TOGETHER, NetworkSettings.REQUIREPASS);

  /** Before that, gossip may not have named all live nodes. */
  private static final int FIRST_OBSERVED_TICK = 5;

  /** The other nodes, which have the same logbook. */
  public interface Others {
    /** The current ring; null if there is none. */
    @Nullable Ring ring();

    /** Shares the logbook. */
    Exchange logbook();

    /** Shares changes of users. */
    Sharing users();

    /** Shares the settings that belong to the whole cluster. */
    SharedSettings settings();
  }

  private final Config config;
  private final Executor background;
  private final Logbook logbook;
  private final Users users;
  private final Others others;
  private final SharedSettings afterSet;
  private final CommonSettings settings;
  private final EventList events;
  private final FlushEvents flushes;

  // Used only by the thread that ticks.
  private long ticks;
  private boolean isFailing;

  public NodeLogbook(
      Config config,
      Executor background,
      Logbook logbook,
      Users users,
      Others others,
      MaxMemoryConfig limits) {
    this.config = config;
    this.background = background;
    this.logbook = logbook;
    this.users = users;
    this.others = others;
    this.afterSet = limits.confirmedBy(others.settings(), background);
    SharedSettings onlyHere = limits.confirmedBy(SharedSettings.NONE, background);
    this.settings =
        new CommonSettings(logbook, config, changes -> onlyHere.changed(changes, () -> {}));
    this.events = new EventList(logbook);
    this.flushes =
        new FlushEvents(logbook, events, () -> config.get(StorageSettings.FLUSH_UNDO_TIME));
  }

  /** Reads the logbook of a data directory. */
  public static Logbook read(Path directory, LongSupplier hybridTime, NodeId self)
      throws IOException {
    try {
      return new Logbook(WholeFile.logbook(directory), hybridTime, self);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "the file LOGBOOK in %s is damaged: %s. Delete it and inventory/LOGBOOK; other nodes send theirs"
              .formatted(directory, e.getMessage()),
          e);
    }
  }

  public CommonSettings settings() {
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
      logbook.put(Logbook.Section.NAMES, layout.self().toString(), name);
    }
    if (++ticks >= FIRST_OBSERVED_TICK && others.ring() != null) {
      events.observe(layout);
    }
    if (logbook.isChanged() && save()) {
      others.logbook().show(logbook.bytes(), () -> {});
    }
  }

  /** Writes the latest events; false if the disk refuses them. */
  public boolean save() {
    try {
      logbook.save();
      isFailing = false;
    } catch (UncheckedIOException | StoreException e) {
      if (!isFailing) {
        LOG.warn("the logbook cannot be written", e);
      }
      isFailing = true;
    }
    return !isFailing;
  }

  @Override
  public void share(List<Config.Change> changes, Completion<Done> done) {
    settings.share(changes, setting -> !SHARED_OTHERWISE.contains(setting));
    Completion<Done> rest =
        Completions.then(done, sent -> afterSet.changed(changes, () -> publish(done)));
    if (changes.stream()
        .anyMatch(change -> change.name().equalsIgnoreCase(NetworkSettings.REQUIREPASS.name()))) {
      users.passwordShared();
      others.users().publish(rest);
    } else {
      rest.success(Done.DONE);
    }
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
    var unused =
        CompletableFuture.runAsync(logbook::save, background)
            .whenComplete(
                (saved, failure) -> {
                  if (failure == null) {
                    others.logbook().show(logbook.bytes(), () -> done.success(Done.DONE));
                  } else {
                    done.failure(failure);
                  }
                });
  }
}
