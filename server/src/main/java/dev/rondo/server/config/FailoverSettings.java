package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.changeable;
import static dev.rondo.server.config.Setting.fixed;
import static dev.rondo.server.config.ValueTypes.addressOr;
import static dev.rondo.server.config.ValueTypes.integer;
import static dev.rondo.server.config.ValueTypes.text;
import static dev.rondo.server.config.ValueTypes.words;
import static dev.rondo.server.config.ValueTypes.yesNo;

import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The settings for moving clients to another node. */
public final class FailoverSettings {
  private static final int MAX_NAMES = 16;

  public static final Setting<Integer> SENTINEL_PORT =
      fixed(
          "sentinel-port",
          integer(0, 65535),
          0,
          "Port on which the node answers as a Redis Sentinel, usually 26379; 0 for none.");

  public static final Setting<List<String>> SENTINEL_MASTER_NAMES =
      fixed(
          "sentinel-master-names",
          words(MAX_NAMES, "up to 16 names"),
          List.of("mymaster"),
          "Names under which clients ask the Sentinel port for their master.");

  public static final Setting<String> SENTINEL_PASSWORD =
      changeable("sentinel-password", text(), "", "Password of the Sentinel port; empty for none.")
          .secret();

  public static final Setting<Boolean> SENTINEL_SPREAD =
      changeable(
          "sentinel-spread",
          yesNo(),
          true,
          "Spread clients over the nodes by their IP address. Set no on all nodes if they see"
              + " different addresses of one client.");

  public static final Setting<Boolean> SENTINEL_TLS =
      fixed(
          "sentinel-tls",
          yesNo(),
          false,
          "Encrypt the Sentinel port, and send its clients to tls-port.");

  /** The {@link #HANDOFF_ADDRESS} that stands for the announced address of another node. */
  public static final String OTHER_NODE = "node";

  public static final Setting<String> HANDOFF_ADDRESS =
      fixed(
          "handoff-address",
          addressOr(OTHER_NODE),
          "",
          "Where a stopping node sends clients by MOVING: to another node, or to the host:port of a"
              + " load balancer. Empty for no MOVING.");

  public static final Setting<Integer> SHUTDOWN_DRAIN_TIME =
      changeable(
          "shutdown-drain-time",
          integer(0, 60_000),
          3000,
          "Milliseconds for which a stopping node of a cluster serves on while its clients move.");

  public static final Setting<Integer> SHUTDOWN_WAIT_TIME =
      changeable(
          "shutdown-wait-time",
          integer(0, 604_800),
          0,
          "Seconds for which a node of a cluster serves on after SIGTERM, until the doctor allows its stop; 0 to stop at once.");

  static final List<Setting<?>> ALL =
      List.of(
          SENTINEL_PORT,
          SENTINEL_MASTER_NAMES,
          SENTINEL_PASSWORD,
          SENTINEL_SPREAD,
          SENTINEL_TLS,
          HANDOFF_ADDRESS,
          SHUTDOWN_DRAIN_TIME,
          SHUTDOWN_WAIT_TIME);

  private FailoverSettings() {}

  /** Throws a {@link ConfigException} unless the Sentinel port can use the names of the master. */
  public static void checkMasterNames(Config config) {
    List<String> names = config.get(SENTINEL_MASTER_NAMES);
    if (names.isEmpty() || names.stream().anyMatch(name -> !name.matches("\\S+"))) {
      throw ConfigException.unusable(
          SENTINEL_MASTER_NAMES, "it needs at least one name, without blanks");
    }
  }

  /**
   * The port that the Sentinel port names to clients.
   *
   * @param address where the node accepts clients; null if only on a Unix socket
   * @throws ConfigException when the node has no such port
   */
  public static int masterPort(Config config, @Nullable InetSocketAddress address) {
    if (address == null) {
      throw ConfigException.unusable(SENTINEL_PORT, "it needs port or tls-port");
    }
    if (!config.get(SENTINEL_TLS)) {
      return ClusterSettings.announced(config, ClusterSettings.ANNOUNCE_PORT, address.getPort());
    }
    if (config.get(TlsSettings.PORT) == 0) {
      throw ConfigException.unusable(SENTINEL_TLS, "it needs tls-port");
    }
    return ClusterSettings.announced(
        config, ClusterSettings.ANNOUNCE_TLS_PORT, config.get(TlsSettings.PORT));
  }
}
