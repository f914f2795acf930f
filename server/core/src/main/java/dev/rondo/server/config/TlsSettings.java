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
          "Whether connections between nodes use TLS. With optional, they do if the other"
              + " node also uses TLS.");

  public static final Setting<String> CERT_FILE =
      changeable(
          "tls-cert-file",
          text(),
          "",
          "This node's certificate and certificate chain, in PEM format.");

  public static final Setting<String> KEY_FILE =
      changeable("tls-key-file", text(), "", "Private key for tls-cert-file, in PEM format.");

  public static final Setting<String> KEY_FILE_PASS =
      changeable("tls-key-file-pass", text(), "", "Passphrase of tls-key-file; empty for none.")
          .secret();

  public static final Setting<String> CLIENT_CERT_FILE =
      changeable(
          "tls-client-cert-file",
          text(),
          "",
          "Certificate for this node's outgoing connections; empty to use tls-cert-file.");

  public static final Setting<String> CLIENT_KEY_FILE =
      changeable("tls-client-key-file", text(), "", "Private key for tls-client-cert-file.");

  public static final Setting<String> CLIENT_KEY_FILE_PASS =
      changeable(
              "tls-client-key-file-pass",
              text(),
              "",
              "Passphrase of tls-client-key-file; empty for none.")
          .secret();

  public static final Setting<String> CA_CERT_FILE =
      changeable(
          "tls-ca-cert-file", text(), "", "CA certificates for verifying clients and other nodes.");

  public static final Setting<String> CA_CERT_DIR =
      changeable("tls-ca-cert-dir", text(), "", "Directory of CA certificates, one per file.");

  public static final Setting<ClientCertificates> AUTH_CLIENTS =
      changeable(
          "tls-auth-clients",
          choice(List.of(ClientCertificates.values())),
          ClientCertificates.YES,
          "Whether clients must present a certificate (mutual TLS). With optional, a"
              + " certificate is verified if the client presents one.");

  public static final Setting<CertificateUser> AUTH_CLIENTS_USER =
      changeable(
          "tls-auth-clients-user",
          choice(List.of(CertificateUser.values())),
          CertificateUser.OFF,
          "With cn, a client is authenticated without a password as the user named by its"
              + " certificate's common name.");

  public static final Setting<String> PROTOCOLS =
      changeable(
          "tls-protocols", text(), "", "Allowed TLS versions. The default is \"TLSv1.2 TLSv1.3\".");

  public static final Setting<String> CIPHERS =
      changeable(
          "tls-ciphers",
          text(),
          "",
          "Colon-separated TLS 1.2 ciphers, by their OpenSSL names; empty for all secure"
              + " ciphers.");

  public static final Setting<String> CIPHERSUITES =
      changeable(
          "tls-ciphersuites", text(), "", "Colon-separated TLS 1.3 cipher suites; empty for all.");

  public static final Setting<Boolean> PREFER_SERVER_CIPHERS =
      changeable(
          "tls-prefer-server-ciphers",
          yesNo(),
          false,
          "Whether the node's cipher preference overrides the client's.");

  public static final Setting<Boolean> SESSION_CACHING =
      changeable(
          "tls-session-caching",
          yesNo(),
          true,
          "Whether clients may resume a TLS session, which makes reconnecting faster.");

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
          "Time in seconds for which a TLS session can be resumed.");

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
          ignored("tls-dh-params-file", text(), "", "the standard Diffie-Hellman groups are used"),
          ignored(
              "tls-replication",
              yesNo(),
              false,
              "tls-cluster applies to all connections between nodes"));

  private TlsSettings() {}

  /** Whether the node needs a certificate. */
  public static boolean isUsed(Config config) {
    return config.get(PORT) != 0
        || config.get(CLUSTER) != BetweenNodes.NO
        || config.get(MonitoringSettings.ADMIN_TLS)
        || config.get(MonitoringSettings.CONSOLE_TLS_PORT) != 0;
  }
}
