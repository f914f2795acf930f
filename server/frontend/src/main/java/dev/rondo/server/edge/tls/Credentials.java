package dev.rondo.server.edge.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A certificate with its private key.
 *
 * @param chain the certificate, followed by its intermediate certificates
 */
record Credentials(List<X509Certificate> chain, PrivateKey key) {
  Credentials {
    if (chain.isEmpty()) {
      throw new IllegalArgumentException("no certificate");
    }
  }

  X509Certificate certificate() {
    return chain.getFirst();
  }

  /** Whether the private key matches the certificate; checked with a test signature. */
  boolean belongTogether() {
    PublicKey certified = certificate().getPublicKey();
    try {
      Signature signature = Signature.getInstance(signatureOf(certified));
      byte[] text = {1, 2, 3};
      signature.initSign(key);
      signature.update(text);
      byte[] signed = signature.sign();
      signature.initVerify(certified);
      signature.update(text);
      return signature.verify(signed);
    } catch (GeneralSecurityException _) {
      return false; // a key of another kind, or of another length
    }
  }

  private static String signatureOf(PublicKey key) {
    return switch (key.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      default -> key.getAlgorithm();
    };
  }
}
