package dev.rondo.server.edge.tls;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.server.config.TlsSettings.BetweenNodes;
import dev.rondo.server.config.TlsSettings.ClientCertificates;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS contexts, built from one snapshot of the settings and files.
 *
 * @param forClients for connections that clients open
 * @param fromNodes for connections that other nodes open
 * @param toNodes for connections that this node opens
 * @param own the certificate that this node presents, with its key
 * @param ownAsClient the certificate and key for connections that this node opens
 * @param authorities the trusted CA certificates
 */
public record TlsContexts(
    SslContext forClients,
    @Nullable SslContext fromNodes,
    SslContext toNodes,
    Credentials own,
    Credentials ownAsClient,
    List<X509Certificate> authorities) {

  private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  /**
   * @throws IOException saying which setting or file cannot be used, and why
   */
  static TlsContexts of(Config config, TlsFiles files) throws IOException {
    Credentials own =
        credentials(
            files.certificate(),
            TlsSettings.CERT_FILE.name(),
            files.key(),
            TlsSettings.KEY_FILE.name(),
            config.get(TlsSettings.KEY_FILE_PASS));
    Credentials asClient =
        files.clientCertificate() == null
            ? own
            : credentials(
                files.clientCertificate(),
                TlsSettings.CLIENT_CERT_FILE.name(),
                files.clientKey(),
                TlsSettings.CLIENT_KEY_FILE.name(),
                config.get(TlsSettings.CLIENT_KEY_FILE_PASS));
    List<X509Certificate> authorities = authorities(files);
    boolean forNodes = config.get(TlsSettings.CLUSTER) != BetweenNodes.NO;
    ClientCertificates fromClients = config.get(TlsSettings.AUTH_CLIENTS);
    if (authorities.isEmpty() && (forNodes || fromClients != ClientCertificates.NO)) {
      throw new IOException(
          "tls-ca-cert-file or tls-ca-cert-dir must name the authorities that sign certificates of"
              + " clients and nodes; or set tls-auth-clients to no, and tls-cluster, too");
    }
    SslProvider provider = provider(List.of(own, asClient), authorities);
    return new TlsContexts(
        build(accepting(own, authorities, clientAuth(fromClients)), provider, config),
        forNodes ? build(accepting(own, authorities, ClientAuth.REQUIRE), provider, config) : null,
        build(
            connecting(authorities).keyManager(asClient.key(), asClient.chain()), provider, config),
        own,
        asClient,
        authorities);
  }

  /**
   * BoringSSL takes about half the CPU time of Java's own TLS. Java's is used where there is no
   * library for the CPU, and for keys that BoringSSL cannot use. An authority with an Edwards key
   * most likely certifies such keys.
   */
  private static SslProvider provider(List<Credentials> own, List<X509Certificate> authorities) {
    boolean areCommon =
        own.stream().allMatch(each -> KeyKind.of(each.certificate()) == KeyKind.COMMON)
            && authorities.stream().noneMatch(each -> KeyKind.of(each) == KeyKind.EDWARDS);
    return areCommon && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
  }

  private static ClientAuth clientAuth(ClientCertificates wanted) {
    return switch (wanted) {
      case YES -> ClientAuth.REQUIRE;
      case OPTIONAL -> ClientAuth.OPTIONAL;
      case NO -> ClientAuth.NONE;
    };
  }

  private static Credentials credentials(
      @Nullable String certificate,
      String certificateSetting,
      @Nullable String key,
      String keySetting,
      String password)
      throws IOException {
    if (certificate == null || key == null) {
      throw new IOException("TLS needs both " + certificateSetting + " and " + keySetting);
    }
    List<X509Certificate> chain = certificates(certificate, certificateSetting);
    if (chain.isEmpty()) {
      throw new IOException(certificateSetting + ": the file has no certificate");
    }
    if (KeyKind.of(chain.getFirst()) == KeyKind.UNSUPPORTED) {
      throw new IOException(
          certificateSetting
              + ": its kind of key is not supported; RSA, P-256, P-384, P-521, Ed25519 and Ed448 are");
    }
    Credentials credentials;
    try {
      credentials = new Credentials(chain, PrivateKeys.read(key, password));
    } catch (IOException e) {
      throw new IOException(keySetting + ": " + e.getMessage(), e);
    }
    if (!credentials.belongTogether()) {
      throw new IOException(
          keySetting + " is not the key of the certificate in " + certificateSetting);
    }
    return credentials;
  }

  private static List<X509Certificate> certificates(String pem, String setting) throws IOException {
    try {
      return TlsFiles.certificates(pem);
    } catch (IOException e) {
      throw new IOException(setting + ": " + e.getMessage(), e);
    }
  }

  private static List<X509Certificate> authorities(TlsFiles files) throws IOException {
    List<X509Certificate> all = new ArrayList<>();
    if (files.authorities() != null) {
      for (String file : files.authorities()) {
        all.addAll(certificates(file, TlsSettings.CA_CERT_FILE.name()));
      }
      if (all.isEmpty()) {
        throw new IOException("tls-ca-cert-file and tls-ca-cert-dir have no certificate");
      }
    }
    return all;
  }

  private static SslContextBuilder accepting(
      Credentials own, List<X509Certificate> authorities, ClientAuth clientAuth) {
    SslContextBuilder builder =
        SslContextBuilder.forServer(own.key(), own.chain()).clientAuth(clientAuth);
    if (!authorities.isEmpty()) {
      builder.trustManager(authorities);
    }
    return builder;
  }

  /**
   * For a program that connects to nodes. It uses Java's own TLS, which accepts all kinds of keys.
   *
   * @param authority the trusted CA certificates; null for Java's default ones
   * @param certificate the one to present; null for none
   * @param key its private key; null for none
   * @throws IOException naming the file that cannot be used
   */
  public static SSLContext client(
      @Nullable Path authority, @Nullable Path certificate, @Nullable Path key) throws IOException {
    SslContext context =
        connecting(authority, certificate, key).sslProvider(SslProvider.JDK).build();
    return ((JdkSslContext) context).context();
  }

  private static SslContextBuilder connecting(
      @Nullable Path authority, @Nullable Path certificate, @Nullable Path key) throws IOException {
    SslContextBuilder builder =
        connecting(
            authority == null
                ? List.of()
                : certificates(TlsFiles.read(authority, "--cacert"), authority.toString()));
    if (certificate != null && key != null) {
      Credentials own =
          credentials(
              TlsFiles.read(certificate, "--cert"),
              certificate.toString(),
              TlsFiles.read(key, "--key"),
              key.toString(),
              "");
      builder.keyManager(own.key(), own.chain());
    }
    return builder;
  }

  /** A node is verified by its certificate's CA only, because it may have any host name. */
  private static SslContextBuilder connecting(List<X509Certificate> authorities) {
    SslContextBuilder builder = SslContextBuilder.forClient().endpointIdentificationAlgorithm(null);
    return authorities.isEmpty() ? builder : builder.trustManager(authorities);
  }

  private static SslContext build(SslContextBuilder builder, SslProvider provider, Config config)
      throws IOException {
    // the session cache cannot be disabled; a timeout of one second has almost the same effect
    int sessionSeconds =
        config.get(TlsSettings.SESSION_CACHING) ? config.get(TlsSettings.SESSION_CACHE_TIMEOUT) : 1;
    try {
      return builder
          .sslProvider(provider)
          .protocols(protocols(config.get(TlsSettings.PROTOCOLS)))
          .ciphers(
              Ciphers.choose(
                  config.get(TlsSettings.CIPHERS),
                  config.get(TlsSettings.CIPHERSUITES),
                  SSLContext.getDefault().getDefaultSSLParameters()),
              SupportedCipherSuiteFilter.INSTANCE)
          .sessionCacheSize(config.get(TlsSettings.SESSION_CACHE_SIZE))
          .sessionTimeout(sessionSeconds)
          .build();
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException("TLS cannot be used with these settings: " + e.getMessage(), e);
    }
  }

  private static List<String> protocols(String setting) throws IOException {
    List<String> chosen = new ArrayList<>();
    for (String word : setting.trim().split("[ ,]+", -1)) {
      if (!word.isEmpty()) {
        chosen.add(
            PROTOCOLS.stream()
                .filter(word::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() ->
                    new IOException(
                        "tls-protocols: %s is not supported; TLSv1.2 and TLSv1.3 are"
                            .formatted(word))));
      }
    }
    return chosen.isEmpty() ? PROTOCOLS : chosen;
  }
}
