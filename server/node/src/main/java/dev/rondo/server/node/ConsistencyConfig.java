package dev.rondo.server.node;

import dev.rondo.cluster.Consistency;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import java.util.List;

/** Keeps the consistency policy up to date with the settings. Thread-safe. */
final class ConsistencyConfig {
  private static final List<Setting<?>> PARTS =
      List.of(
          StorageSettings.CONSISTENCY_READ,
          StorageSettings.CONSISTENCY_WRITE,
          StorageSettings.CONSISTENCY_PATTERN,
          StorageSettings.CONSISTENCY_USER,
          StorageSettings.READONLY_READS_ONE);

  private final Config config;
  private final int replicas;
  private volatile ConsistencyPolicy now;

  /**
   * @param replicas N
   */
  ConsistencyConfig(Config config, int replicas) {
    this.config = config;
    this.replicas = replicas;
    this.now = make();
    PARTS.forEach(part -> config.onChange(part, _ -> now = make()));
  }

  private ConsistencyPolicy make() {
    return new ConsistencyPolicy(
        new Consistency(
            config.get(StorageSettings.CONSISTENCY_READ),
            config.get(StorageSettings.CONSISTENCY_WRITE)),
        config.get(StorageSettings.CONSISTENCY_USER),
        config.get(StorageSettings.CONSISTENCY_PATTERN),
        replicas,
        config.get(StorageSettings.READONLY_READS_ONE)
            ? ConsistencyChoice.STALE_READS
            : ConsistencyChoice.NONE);
  }

  ConsistencyPolicy now() {
    return now;
  }
}
