package dev.rondo.server.edge.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that a node uses.
 *
 * @param server the one it presents to clients
 * @param client the one it presents where it is the client
 * @param authority the trusted CA certificate that expires first; null for none
 */
public record TlsReport(Certificate server, Certificate client, @Nullable Certificate authority) {
  /**
   * One certificate.
   *
   * @param serial its serial number in hexadecimal digits, as OpenSSL prints it
   */
  public record Certificate(String serial, Instant expiry) {
    static Certificate of(X509Certificate certificate) {
      String digits = certificate.getSerialNumber().toString(16).toUpperCase(Locale.ROOT);
      return new Certificate(
          digits.length() % 2 == 0 ? digits : "0" + digits, certificate.getNotAfter().toInstant());
    }
  }
}
