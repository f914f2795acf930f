package dev.rondo.server.edge.net;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.FailoverSettings;
import dev.rondo.server.config.NetworkSettings;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@code maxclients} within the process's limit of open files, as Redis does. A node whose
 * clients use up all descriptors could neither open a table file nor reach another node.
 *
 * <p>The JVM has raised the limit to what the system allows before this is asked.
 */
public final class ClientLimit {
  private static final Logger LOG = LoggerFactory.getLogger(ClientLimit.class);

  /**
   * What a node opens itself: up to 1024 table files of RocksDB, its logs, jars, sockets to listen
   * on and event loops.
   */
  private static final int OWN_FILES = 1024 + 256;

  /** Connections with other nodes: up to 20 for each, in a cluster of 30. */
  private static final int CLUSTER_FILES = 600;

  private final Config config;

  /** The descriptors that the clients of all ports share. */
  private final int most;

  private final AtomicInteger sentinelClients = new AtomicInteger();

  private ClientLimit(Config config, int most) {
    this.config = config;
    this.most = most;
  }

  /**
   * Lowers {@code maxclients} if it is too high, and rejects later values that are too high.
   *
   * @param maxOpenFiles the limit of the process
   */
  public static ClientLimit enforce(Config config, long maxOpenFiles, boolean isCluster) {
    int most = maxClients(maxOpenFiles, isCluster);
    int wanted = config.get(NetworkSettings.MAXCLIENTS);
    if (wanted > most) {
      config.set(NetworkSettings.MAXCLIENTS.name(), Integer.toString(most));
      LOG.warn(
          "You requested maxclients of {} requiring at least {} max file descriptors. Current maximum"
              + " open files is {}. maxclients has been reduced to {} to compensate for low ulimit. If"
              + " you need higher maxclients increase 'ulimit -n'.",
          wanted,
          (long) wanted + ownFiles(isCluster),
          maxOpenFiles,
          most);
    }
    config.onCheck(NetworkSettings.MAXCLIENTS, value -> check(value, most));
    if (config.get(FailoverSettings.SENTINEL_PORT) != 0 && 2L * wanted > most) {
      LOG.warn(
          "the limit on open files allows {} clients in all, including those of sentinel-port; raise 'ulimit -n' for maxclients on each port",
          most);
    }
    return new ClientLimit(config, most);
  }

  /** Whether the limit of open files allows no higher {@code maxclients}. */
  public boolean isSetByOpenFiles() {
    return config.get(NetworkSettings.MAXCLIENTS) == most;
  }

  /** {@code maxclients}, or the descriptors that the Sentinel port leaves if those are fewer. */
  public int ofDataPorts() {
    return Math.min(config.get(NetworkSettings.MAXCLIENTS), most - sentinelClients.get());
  }

  /**
   * Counts a client of the Sentinel port; false if the clients of all ports leave no room for it.
   */
  boolean tryConnectSentinel(int dataClients) {
    int limit = Math.min(config.get(NetworkSettings.MAXCLIENTS), most - dataClients);
    return sentinelClients.getAndUpdate(count -> count < limit ? count + 1 : count) < limit;
  }

  void sentinelDisconnected() {
    sentinelClients.decrementAndGet();
  }

  private static void check(int wanted, int most) {
    if (wanted > most) {
      throw ConfigException.rejected(
          NetworkSettings.MAXCLIENTS.name(),
          "The operating system is not able to handle the specified number of clients, try with "
              + most);
    }
  }

  /** The client limit after reserving files for the node, which gets at most half of them. */
  static int maxClients(long maxOpenFiles, boolean isCluster) {
    long own = Math.min(ownFiles(isCluster), maxOpenFiles / 2);
    return (int) Math.min(Integer.MAX_VALUE, maxOpenFiles - own);
  }

  private static int ownFiles(boolean isCluster) {
    return isCluster ? OWN_FILES + CLUSTER_FILES : OWN_FILES;
  }
}
