package dev.rondo.server.node;

import dev.rondo.server.acl.User;
import dev.rondo.server.command.access.UsersConfig;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.server.edge.net.NodeAddresses;
import dev.rondo.server.metadata.Item;
import dev.rondo.server.metadata.MetadataMigration;
import dev.rondo.server.metadata.Namespace;
import java.net.BindException;

/**
 * The rule for a cluster bus without a secret. Whoever reaches it can read and write all data, so
 * it is allowed only where every program that reaches it could do the same as a client.
 */
final class OpenBus {
  private OpenBus() {}

  /**
   * Checks a node before it changes any file.
   *
   * @throws ConfigException if it needs a secret
   */
  static void requireHarmless(Config config) throws BindException {
    if (!ClusterSettings.isBusOpen(config)) {
      return;
    }
    if (!NodeAddresses.of(config).isBusOnLoopback()) {
      throw needsSecret("the cluster bus listens on more than loopback");
    }
    requireNoCertificates(config);
    Item stored =
        MetadataMigration.preview(config.get(StorageSettings.DIR))
            .in(Namespace.USERS)
            .get(User.DEFAULT);
    if (UsersConfig.restrictsDefault(config, stored == null ? null : stored.text())) {
      throw needsSecret("clients need a password");
    }
  }

  /**
   * Checks the settings that the cluster shares, which must be applied first, and later changes.
   */
  static void keepHarmless(Config config) {
    if (ClusterSettings.isBusOpen(config)) {
      requireNoCertificates(config);
      config.onChange(
          TlsSettings.AUTH_CLIENTS,
          _ -> {
            if (needCertificates(config)) {
              throw ConfigException.rejected(
                  TlsSettings.AUTH_CLIENTS.name(), "this needs cluster-secret on all nodes");
            }
          });
    }
  }

  private static void requireNoCertificates(Config config) {
    if (needCertificates(config)) {
      throw needsSecret("clients need a certificate");
    }
  }

  private static boolean needCertificates(Config config) {
    return config.get(TlsSettings.PORT) != 0
        && config.get(TlsSettings.AUTH_CLIENTS) == TlsSettings.ClientCertificates.YES;
  }

  private static ConfigException needsSecret(String reason) {
    return ConfigException.unusable(
        ClusterSettings.SECRET,
        "it is required, because %s. Give all nodes the same one, without cluster-previous-secret none"
            .formatted(reason));
  }
}
