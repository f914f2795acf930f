package dev.rondo.server.admin.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The server of an {@code s3://} location. Credentials come from the AWS SDK's default chain, so
 * Rondo never handles them.
 *
 * @param url of an S3-compatible server; empty for Amazon S3
 * @param region empty for that of the SDK's default chain
 * @param caFile the CAs to trust, in PEM format; empty for {@code AWS_CA_BUNDLE} and the public CAs
 */
public record S3Endpoint(String url, String region, String caFile) {
  private static final Pattern URL =
      Pattern.compile("|https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+])(:\\d{1,5})?(/[\\w./-]*)?");

  /** The message of a failure omits the URL, in case it has credentials. */
  public S3Endpoint {
    if (!URL.matcher(url).matches()) {
      throw new BackupException(
          "an S3 endpoint must be a URL such as https://s3.example.com:9000, without credentials");
    }
  }

  /** Empty if the public CAs are trusted. */
  Optional<TrustManager[]> trustManagers() {
    String file = caFile.isEmpty() ? System.getenv().getOrDefault("AWS_CA_BUNDLE", "") : caFile;
    // the variable may be meant for other programs, so it only adds CAs
    if (file.isEmpty() || (caFile.isEmpty() && !Files.isReadable(Path.of(file)))) {
      return Optional.empty();
    }
    try (InputStream pem = Files.newInputStream(Path.of(file))) {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        trusted.setCertificateEntry("ca" + trusted.size(), ca);
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      if (caFile.isEmpty()) {
        factory.init((KeyStore) null);
        for (Certificate ca :
            ((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()) {
          trusted.setCertificateEntry("ca" + trusted.size(), ca);
        }
      }
      factory.init(trusted);
      return Optional.of(factory.getTrustManagers());
    } catch (IOException | GeneralSecurityException e) {
      throw new BackupException("cannot read the CA certificates in " + file + ": " + e, e);
    }
  }
}
