package dev.rondo.server.config;

import java.util.Set;

/** The nodes on which CONFIG SET changes a setting. */
public enum SettingScope {
  /**
   * The node that receives the command: paths, addresses, TLS and capacity describe its machine.
   */
  NODE,
  /** All nodes, unless the client addresses one. */
  SERVER,
  /** All nodes, also on the direct port: a cluster works only with one value. */
  CLUSTER;

  private static final Set<Setting<?>> PATHS_AND_ADDRESSES =
      Set.of(
          StorageSettings.DBFILENAME,
          ClusterSettings.ANNOUNCE_HOSTNAME,
          MonitoringSettings.CONSOLE_HOSTS);

  private static final Set<Setting<?>> SAME_ON_ALL_NODES =
      Set.of(NetworkSettings.REQUIREPASS, MonitoringSettings.NOTIFY_KEYSPACE_EVENTS);

  public static SettingScope of(Setting<?> setting) {
    if (SAME_ON_ALL_NODES.contains(setting)) {
      return CLUSTER;
    }
    return PATHS_AND_ADDRESSES.contains(setting)
            || setting.name().startsWith("tls-")
            || setting.name().startsWith("capacity-")
        ? NODE
        : SERVER;
  }

  /** Whether a change is of a known setting with this scope. */
  public boolean includes(Config.Change change) {
    return Settings.find(change.name()).filter(setting -> of(setting) == this).isPresent();
  }
}
