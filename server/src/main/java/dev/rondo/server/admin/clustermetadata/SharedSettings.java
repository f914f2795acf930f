package dev.rondo.server.admin.clustermetadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.Settings;
import dev.rondo.server.metadata.Item;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings that CONFIG SHARE has given to all nodes. A node applies each change once, and all
 * of them again at its start. So a later CONFIG SET holds until then. Thread-safe.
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
   * @param isNoted false for a setting that reaches the other nodes in a way of its own
   * @throws ConfigException if this node refuses one
   */
  public synchronized void share(List<Config.Change> changes, Predicate<Setting<?>> isNoted) {
    Map<String, String> before = new HashMap<>();
    changes.forEach(change ->
        Settings.find(change.name())
            .filter(isNoted)
            .ifPresent(setting -> before.put(setting.name(), valueOf(setting.name()))));
    config.set(changes);
    before.forEach((name, value) -> {
      own.putIfAbsent(name, value);
      applied.put(name, metadata.put(Namespace.SETTINGS, name, valueOf(name)));
    });
  }

  /** Lets each node return to its own value; false if the setting is not shared. */
  public synchronized boolean unshare(String anyName) {
    Optional<String> name = Settings.find(anyName).map(Setting::name).filter(values()::containsKey);
    name.ifPresent(found -> metadata.put(Namespace.SETTINGS, found, null));
    follow();
    return name.isPresent();
  }

  /** The shared values by name, with secret ones. */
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
    metadata
        .items(Namespace.SETTINGS)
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
