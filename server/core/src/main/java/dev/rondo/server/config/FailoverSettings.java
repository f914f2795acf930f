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
          "Port on which the node acts as a Redis Sentinel, usually 26379; 0 for none.");

  public static final Setting<List<String>> SENTINEL_MASTER_NAMES =
      fixed(
          "sentinel-master-names",
          words(MAX_NAMES, "up to 16 names"),
          List.of("mymaster"),
          "Master names that clients may request on the Sentinel port.");

  public static final Setting<String> SENTINEL_PASSWORD =
      changeable("sentinel-password", text(), "", "Password of the Sentinel port; empty for none.")
          .secret();

  public static final Setting<Boolean> SENTINEL_SPREAD =
      changeable(
          "sentinel-spread",
          yesNo(),
          true,
          "Distribute Sentinel clients across the nodes by their IP address. Set it to no"
              + " on all nodes if they see different addresses for the same client.");

  public static final Setting<Boolean> SENTINEL_TLS =
      fixed(
          "sentinel-tls",
          yesNo(),
          false,
          "Use TLS on the Sentinel port, and direct its clients to tls-port.");

  /** The {@link #HANDOFF_ADDRESS} that stands for the announced address of another node. */
  public static final String OTHER_NODE = "node";

  public static final Setting<String> HANDOFF_ADDRESS =
      fixed(
          "handoff-address",
          addressOr(OTHER_NODE),
          "",
          "Where the MOVING notification sends clients during a graceful shutdown: to"
              + " another node, or to the host:port of a load balancer. If empty, MOVING is not"
              + " sent.");

  public static final Setting<Integer> SHUTDOWN_DRAIN_TIME =
      changeable(
          "shutdown-drain-time",
          integer(0, 60_000),
          3000,
          "Time in milliseconds for which a cluster node keeps serving during a graceful"
              + " shutdown, while its clients fail over.");

  public static final Setting<Integer> SHUTDOWN_WAIT_TIME =
      changeable(
          "shutdown-wait-time",
          integer(0, 604_800),
          0,
          "Maximum time in seconds for which a cluster node keeps serving after SIGTERM,"
              + " until the doctor allows it to stop; 0 stops without waiting.");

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
