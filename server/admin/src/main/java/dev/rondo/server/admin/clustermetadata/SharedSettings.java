package dev.rondo.server.admin.clustermetadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.Settings;
import dev.rondo.server.metadata.Item;
import dev.rondo.server.metadata.Items;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import dev.rondo.server.metadata.Stamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings that CONFIG SHARE and CONFIG SET have given to all nodes. The later of the two
 * decides. A node applies each change once, and all of them again after its start. So a later
 * change of this node alone holds until then. Thread-safe.
 */
public final class SharedSettings {
  private static final Logger LOG = LoggerFactory.getLogger(SharedSettings.class);

  private final Metadata metadata;
  private final Config config;
  private final Consumer<List<Config.Change>> listener;

  @GuardedBy("this")
  private final Map<String, Item> applied = new HashMap<>();

  /** What the node had before a setting was shared. */
  @GuardedBy("this")
  private final Map<String, String> own = new HashMap<>();

  /**
   * @param listener is notified of the changes that came from the metadata
   */
  public SharedSettings(Metadata metadata, Config config, Consumer<List<Config.Change>> listener) {
    this.metadata = metadata;
    this.config = config;
    this.listener = listener;
  }

  /** Applies the saved settings, and those that other nodes send later. */
  public void start() {
    metadata.afterMerge(this::follow);
    follow();
  }

  /**
   * Changes settings here, all or none, and notes them for the other nodes.
   *
   * @param namespace decides whether the values survive a restart of all nodes
   * @param isNoted false for a setting that stays here, or reaches the other nodes in a way of its
   *     own
   * @return what was noted
   * @throws ConfigException if this node refuses one
   */
  public synchronized Items share(
      List<Config.Change> changes, Namespace namespace, Predicate<Setting<?>> isNoted) {
    Map<String, String> before = new HashMap<>();
    changes.forEach(change ->
        Settings.find(change.name())
            .filter(isNoted)
            .ifPresent(setting -> before.put(setting.name(), valueOf(setting.name()))));
    config.set(changes);
    Map<String, Item> noted = new HashMap<>();
    before.forEach((name, value) -> {
      own.putIfAbsent(name, value);
      noted.put(name, note(namespace, name, valueOf(name)));
    });
    applied.putAll(noted);
    return Items.EMPTY.merge(namespace, noted);
  }

  /** Lets each node return to its own value; false if neither command has given it another. */
  public synchronized boolean unshare(String anyName) {
    Optional<String> name =
        Settings.find(anyName)
            .map(Setting::name)
            .filter(each -> Optional.ofNullable(latest().get(each)).map(Item::text).isPresent());
    name.ifPresent(found -> note(Namespace.SETTINGS, found, null));
    follow();
    return name.isPresent();
  }

  /** Adds an item that wins over those of both namespaces, whatever the clock says. */
  private Item note(Namespace namespace, String name, @Nullable String value) {
    Stamp durable = metadata.nextStamp(Namespace.SETTINGS, name);
    Stamp passing = metadata.nextStamp(Namespace.TRANSIENT_SETTINGS, name);
    Item item = Item.of(durable.isAfter(passing) ? durable : passing, value);
    metadata.add(namespace, Map.of(name, item));
    return item;
  }

  /** The item that decides each setting. */
  private Map<String, Item> latest() {
    Items items = metadata.items();
    Map<String, Item> latest = new TreeMap<>(items.in(Namespace.SETTINGS));
    items
        .in(Namespace.TRANSIENT_SETTINGS)
        .forEach((name, item) ->
            latest.merge(
                name, item, (one, other) -> one.stamp().isAfter(other.stamp()) ? one : other));
    return latest;
  }

  /** The values of CONFIG SHARE by name, with secret ones. */
  public Map<String, String> values() {
    Map<String, String> values = new TreeMap<>();
    metadata
        .items(Namespace.SETTINGS)
        .forEach((name, item) ->
            Optional.ofNullable(item.text()).ifPresent(text -> values.put(name, text)));
    return values;
  }

  private String valueOf(String name) {
    return config.format(name).orElse("");
  }

  private synchronized void follow() {
    List<Config.Change> changes = new ArrayList<>();
    latest()
        .forEach((name, item) -> {
          if (!item.equals(applied.put(name, item))) {
            own.putIfAbsent(name, valueOf(name));
            String value = item.text() == null ? own.remove(name) : item.text();
            changes.add(new Config.Change(name, Objects.requireNonNull(value)));
          }
        });
    if (!changes.isEmpty()) {
      apply(changes);
    }
  }

  /**
   * Together, because a certificate needs its key; but a refused one must not hold back the others.
   */
  private void apply(List<Config.Change> changes) {
    try {
      config.set(changes);
      LOG.info(
          "applied the shared settings {}", changes.stream().map(Config.Change::name).toList());
      listener.accept(changes);
    } catch (ConfigException refused) {
      if (changes.size() > 1) {
        changes.forEach(change -> apply(List.of(change)));
      } else {
        LOG.error("this node refuses a shared setting: {}", refused.getMessage());
      }
    }
  }
}
