package dev.rondo.server.admin.limits;

import dev.rondo.cluster.StateFile;
import dev.rondo.server.admin.commands.ConfigSetListener;
import dev.rondo.server.admin.doctor.Facts;
import dev.rondo.server.admin.metrics.NodeStats;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.EvictionRule;
import dev.rondo.server.config.EvictionSettings;
import dev.rondo.server.config.MemorySize;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.keyspace.eviction.Limits;
import dev.rondo.server.keyspace.eviction.MaxMemory;
import dev.rondo.storage.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the settings to {@link MaxMemory}, once they are in force for the store.
 *
 * <p>The first version ignored {@code maxmemory}, so its stores may hold far more. An upgrade must
 * not evict their keys, so their limits apply only after CONFIG SET has confirmed one. The file
 * {@code MAXMEMORY} in the data directory records that; every other store gets it at its first
 * start. Only its existence matters.
 */
public final class MaxMemoryConfig {
  private static final Logger LOG = LoggerFactory.getLogger(MaxMemoryConfig.class);

  private static final byte[] IN_FORCE =
      "The limits of stored data, such as maxmemory, are in force for this directory.\n"
          .getBytes(StandardCharsets.US_ASCII);

  private static final List<Setting<?>> PARTS =
      List.of(
          EvictionSettings.MAXMEMORY,
          EvictionSettings.MAXMEMORY_POLICY,
          EvictionSettings.MAXMEMORY_DATABASE,
          EvictionSettings.MAXMEMORY_PATTERN);

  private static final List<Setting<?>> LIMITS =
      List.of(EvictionSettings.MAXMEMORY, EvictionSettings.MAXMEMORY_DATABASE);

  private final Config config;
  private final Store store;
  private final Consumer<Boolean> refusesData;
  private final MaxMemory maxMemory;
  private final StateFile confirmation;
  private volatile boolean isActive;

  /**
   * @param refusesData notified at each tick whether any database refuses new data
   */
  public MaxMemoryConfig(
      Config config,
      Store store,
      MaxMemory maxMemory,
      StateFile confirmation,
      Consumer<Boolean> refusesData) {
    this.config = config;
    this.store = store;
    this.maxMemory = maxMemory;
    this.confirmation = confirmation;
    this.refusesData = refusesData;
    Limits limits = limits(config);
    if (confirmation.load() != null) {
      isActive = true;
    } else if (limits.areExceeded(store)) {
      LOG.warn(
          "event=maxmemory-not-in-force the store holds {} bytes, more than its limits (maxmemory"
              + " {}). An earlier version ignored them, so nothing is evicted or refused until you"
              + " confirm them: CONFIG SET maxmemory {}",
          storedBytes(),
          MemorySize.format(config.get(EvictionSettings.MAXMEMORY)),
          config.get(EvictionSettings.MAXMEMORY));
    } else {
      activate();
    }
    enforceLimits();
    config.onCheck(EvictionSettings.MAXMEMORY_DATABASE, rules -> requireDatabases(rules, config));
    PARTS.forEach(part -> config.onChange(part, _ -> enforceLimits()));
  }

  /**
   * The limits that the settings give.
   *
   * @throws ConfigException when they name a database that is not there
   */
  public static Limits limits(Config config) {
    int databases = config.get(StorageSettings.DATABASES);
    List<EvictionRule> ofDatabases = config.get(EvictionSettings.MAXMEMORY_DATABASE);
    requireDatabases(ofDatabases, config);
    return new Limits(
        databases,
        config.get(EvictionSettings.MAXMEMORY),
        config.get(EvictionSettings.MAXMEMORY_POLICY),
        ofDatabases,
        config.get(EvictionSettings.MAXMEMORY_PATTERN));
  }

  private static void requireDatabases(List<EvictionRule> rules, Config config) {
    int databases = config.get(StorageSettings.DATABASES);
    for (EvictionRule rule : rules) {
      if (Integer.parseInt(rule.subject()) >= databases) {
        throw ConfigException.rejected(
            EvictionSettings.MAXMEMORY_DATABASE.name(),
            "there is no database %s, the last one is %d".formatted(rule.subject(), databases - 1));
      }
    }
  }

  private void enforceLimits() {
    Limits limits = limits(config);
    if (isActive) {
      maxMemory.enforce(limits);
    }
  }

  private void activate() {
    confirmation.save(IN_FORCE);
    isActive = true;
  }

  /**
   * Counts CONFIG SET of a limit as its confirmation, also with the present value.
   *
   * @param shared notified of the changes afterwards
   * @param background writes the file
   */
  public ConfigSetListener confirmedBy(ConfigSetListener shared, Executor background) {
    return (changes, done) -> {
      boolean confirms =
          !isActive && changes.stream().anyMatch(change -> LIMITS.stream().anyMatch(change::isOf));
      if (confirms) {
        background.execute(() -> {
          confirm();
          shared.changed(changes, done);
        });
      } else {
        shared.changed(changes, done);
      }
    };
  }

  private void confirm() {
    try {
      activate();
      LOG.info("event=maxmemory-in-force the limits of stored data were confirmed");
    } catch (RuntimeException e) {
      LOG.error(
          "cannot save the confirmation of the data limits; it will be lost at the next start", e);
      isActive = true;
    }
    enforceLimits();
  }

  /** To be called ten times a second, on one thread. */
  public void tick() {
    maxMemory.tick();
    refusesData.accept(maxMemory.isSet() && fullDatabases() > 0);
  }

  /** How many databases refuse new data. */
  public long fullDatabases() {
    return IntStream.range(0, config.get(StorageSettings.DATABASES))
        .filter(maxMemory::refuses)
        .count();
  }

  /** The limits in force: of all databases together, and of each that has data or a limit. */
  public List<Facts.Limit> usage() {
    Limits limits = limits(config);
    List<Facts.Limit> all = new ArrayList<>();
    all.add(
        new Facts.Limit(
            EvictionSettings.MAXMEMORY.name(),
            storedBytes(),
            isActive ? config.get(EvictionSettings.MAXMEMORY) : 0));
    for (int database = 0; database < config.get(StorageSettings.DATABASES); database++) {
      long max = isActive ? limits.maxBytes(database) : 0;
      if (max > 0 || store.bytes(database) > 0) {
        all.add(
            new Facts.Limit(
                EvictionSettings.MAXMEMORY_DATABASE.name() + " " + database,
                store.bytes(database),
                max));
      }
    }
    return all;
  }

  public MaxMemory maxMemory() {
    return maxMemory;
  }

  /** The stored data and their limits, for INFO and metrics. */
  public NodeStats.StoredData stats() {
    return new NodeStats.StoredData(
        storedBytes(),
        config.get(EvictionSettings.MAXMEMORY),
        config.format(EvictionSettings.MAXMEMORY_POLICY.name()).orElseThrow(),
        isActive,
        maxMemory.exceededMillis(),
        maxMemory.exceededNowMillis());
  }

  private long storedBytes() {
    return Limits.bytes(store, config.get(StorageSettings.DATABASES));
  }
}
