package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.changeable;
import static dev.rondo.server.config.Setting.fixed;
import static dev.rondo.server.config.Setting.ignored;
import static dev.rondo.server.config.ValueTypes.choice;
import static dev.rondo.server.config.ValueTypes.integer;
import static dev.rondo.server.config.ValueTypes.text;
import static dev.rondo.server.config.ValueTypes.yesNo;

import java.util.List;

/** Encryption of connections, under the names that Redis gave the settings. */
public final class TlsSettings {
  /** Whether clients have to present a certificate. */
  public enum ClientCertificates {
    YES,
    NO,
    /** One that is presented must be valid. */
    OPTIONAL
  }

  /** The field of a client's certificate that names its user. */
  public enum CertificateUser {
    OFF,
    /** The common name of the subject. */
    CN
  }

  /** Whether nodes encrypt what they send each other. */
  public enum BetweenNodes {
    NO,
    YES,
    /** Connections of both kinds are accepted, while a cluster changes to TLS. */
    OPTIONAL
  }

  public static final Setting<Integer> PORT =
      fixed("tls-port", integer(0, 65535), 0, "TCP port for clients that use TLS; 0 for none.");

  public static final Setting<BetweenNodes> CLUSTER =
      fixed(
          "tls-cluster",
          choice(List.of(BetweenNodes.values())),
          BetweenNodes.NO,
          "Whether nodes use TLS among themselves; optional: where the other node does, too.");

  public static final Setting<String> CERT_FILE =
      changeable("tls-cert-file", text(), "", "This node's certificate and its chain, as PEM.");

  public static final Setting<String> KEY_FILE =
      changeable("tls-key-file", text(), "", "The private key of the certificate, as PEM.");

  public static final Setting<String> KEY_FILE_PASS =
      changeable("tls-key-file-pass", text(), "", "Password of the key file; empty for none.")
          .secret();

  public static final Setting<String> CLIENT_CERT_FILE =
      changeable(
          "tls-client-cert-file",
          text(),
          "",
          "Certificate for connections that this node opens; empty: that of tls-cert-file.");

  public static final Setting<String> CLIENT_KEY_FILE =
      changeable("tls-client-key-file", text(), "", "The private key of that certificate.");

  public static final Setting<String> CLIENT_KEY_FILE_PASS =
      changeable("tls-client-key-file-pass", text(), "", "Password of that key; empty for none.")
          .secret();

  public static final Setting<String> CA_CERT_FILE =
      changeable(
          "tls-ca-cert-file",
          text(),
          "",
          "Certificates of the authorities that sign those of clients and other nodes.");

  public static final Setting<String> CA_CERT_DIR =
      changeable(
          "tls-ca-cert-dir",
          text(),
          "",
          "Directory with certificates of such authorities, one per file.");

  public static final Setting<ClientCertificates> AUTH_CLIENTS =
      changeable(
          "tls-auth-clients",
          choice(List.of(ClientCertificates.values())),
          ClientCertificates.YES,
          "Whether clients must present a certificate; optional: it is checked if there is one.");

  public static final Setting<CertificateUser> AUTH_CLIENTS_USER =
      changeable(
          "tls-auth-clients-user",
          choice(List.of(CertificateUser.values())),
          CertificateUser.OFF,
          "CN: a client is logged in, without a password, as the user in its "
              + "certificate's common name.");

  public static final Setting<String> PROTOCOLS =
      changeable(
          "tls-protocols",
          text(),
          "",
          "Versions of TLS, such as \"TLSv1.2 TLSv1.3\", which is the default.");

  public static final Setting<String> CIPHERS =
      changeable(
          "tls-ciphers",
          text(),
          "",
          "Ciphers of TLS 1.2 as OpenSSL names them, with colons between; empty: all good ones.");

  public static final Setting<String> CIPHERSUITES =
      changeable(
          "tls-ciphersuites", text(), "", "Ciphers of TLS 1.3, with colons between; empty: all.");

  public static final Setting<Boolean> PREFER_SERVER_CIPHERS =
      changeable(
          "tls-prefer-server-ciphers",
          yesNo(),
          false,
          "Whether the node's order of ciphers counts, not the client's.");

  public static final Setting<Boolean> SESSION_CACHING =
      changeable(
          "tls-session-caching",
          yesNo(),
          true,
          "Whether clients that reconnect may continue their TLS session, which is quicker.");

  public static final Setting<Integer> SESSION_CACHE_SIZE =
      changeable(
          "tls-session-cache-size",
          integer(0, Integer.MAX_VALUE),
          20_480,
          "Maximum number of cached TLS sessions; 0 for no limit.");

  public static final Setting<Integer> SESSION_CACHE_TIMEOUT =
      changeable(
          "tls-session-cache-timeout",
          integer(0, Integer.MAX_VALUE),
          300,
          "Seconds for which a TLS session can be continued.");

  static final List<Setting<?>> ALL =
      List.of(
          PORT,
          CLUSTER,
          CERT_FILE,
          KEY_FILE,
          KEY_FILE_PASS,
          CLIENT_CERT_FILE,
          CLIENT_KEY_FILE,
          CLIENT_KEY_FILE_PASS,
          CA_CERT_FILE,
          CA_CERT_DIR,
          AUTH_CLIENTS,
          AUTH_CLIENTS_USER,
          PROTOCOLS,
          CIPHERS,
          CIPHERSUITES,
          PREFER_SERVER_CIPHERS,
          SESSION_CACHING,
          SESSION_CACHE_SIZE,
          SESSION_CACHE_TIMEOUT,
          ignored(
              "tls-dh-params-file",
              text(),
              "",
              "The Diffie-Hellman groups of the standards are used"),
          ignored(
              "tls-replication", yesNo(), false, "tls-cluster is for all connections of nodes"));

  private TlsSettings() {}

  /** Whether the node needs a certificate. */
  public static boolean isUsed(Config config) {
    return config.get(PORT) != 0
        || config.get(CLUSTER) != BetweenNodes.NO
        || config.get(MonitoringSettings.ADMIN_TLS)
        || config.get(MonitoringSettings.CONSOLE_TLS_PORT) != 0;
  }
}
