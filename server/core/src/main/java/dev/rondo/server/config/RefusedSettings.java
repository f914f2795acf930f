package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.fixed;
import static dev.rondo.server.config.ValueTypes.none;
import static dev.rondo.server.config.ValueTypes.only;

import java.util.List;

/**
 * Redis settings for unsupported features that would be harmful to ignore: a client could not log
 * in, or would send unencrypted data that it meant to encrypt. Only their defaults are accepted.
 */
final class RefusedSettings {
  private static final String NO_REPLICAS = "nodes do not replicate as Redis does";
  private static final String OWN_PORTS =
      "clients are given cluster-announce-port or cluster-announce-tls-port";
  private static final String ONE_ADDRESS = "clients and nodes are both given cluster-announce-ip";
  private static final String NO_MODULES = "modules are not supported";

  static final List<Setting<?>> ALL =
      List.of(
          fixed("replicaof", only("", NO_REPLICAS), "", "Not supported: " + NO_REPLICAS + ".")
              .alias("slaveof"),
          ownPort("cluster-announce-client-port"),
          ownPort("cluster-announce-client-tls-port"),
          onlyDefault("cluster-announce-client-ipv4", "", ONE_ADDRESS),
          onlyDefault("cluster-announce-client-ipv6", "", ONE_ADDRESS),
          onlyDefault("rdma-port", "0", "RDMA is not supported"),
          onlyDefault("import-mode", "no", "keys expire during an import, too"),
          onlyDefault(
              "unixsocketgroup",
              "",
              "the socket has the group of the process, or of a setgid directory"),
          fixed("loadmodule", none(NO_MODULES), List.of(), "Not supported: " + NO_MODULES + ".")
              .fileOnly(),
          fixed(
                  "sentinel",
                  none(
                      "Rondo monitors no other servers; set sentinel-port for clients of Sentinel"),
                  List.of(),
                  "Not supported: see sentinel-port.")
              .fileOnly(),
          fixed(
              "socket-mark-id",
              only("0", "marks on sockets are not supported"),
              "0",
              "Marks on sockets are not supported."));

  private RefusedSettings() {}

  private static Setting<String> ownPort(String name) {
    return onlyDefault(name, "0", OWN_PORTS);
  }

  private static Setting<String> onlyDefault(String name, String value, String why) {
    return fixed(name, only(value, why), value, "Not supported: " + why + ".");
  }
}
