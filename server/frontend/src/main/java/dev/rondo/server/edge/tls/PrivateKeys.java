package dev.rondo.server.edge.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;

/** Reads private keys in the forms in which OpenSSL writes them as PEM. */
final class PrivateKeys {

  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS", "DSA");
  private static final String UNSUPPORTED =
      "its key is encrypted by a method that is not supported; 'openssl pkcs8 -topk8 -v2 aes256' converts it";

  private PrivateKeys() {}

  /**
   * The first private key of a file.
   *
   * @param password empty when the key is not encrypted
   * @throws IOException when there is none, or it cannot be read; the message names no secret
   */
  static PrivateKey read(String file, String password) throws IOException {
    Pem block =
        Pem.blocks(file).stream()
            .filter(each -> each.label().endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(() -> new IOException("it has no private key in PEM format"));
    String encryption = block.header("DEK-Info");
    if (encryption != null && !encryption.matches("(DES-EDE3|AES-128|AES-192|AES-256)-CBC,.*")) {
      throw new IOException(UNSUPPORTED);
    }
    if (!block.label().matches("(ENCRYPTED |RSA |EC )?PRIVATE KEY")) {
      throw new IOException("its key has an unknown format: " + block.label());
    }
    try {
      byte[] der =
          encryption == null
              ? block.bytes()
              : OpenSslKeys.decryptTraditional(encryption, block.bytes(), password);
      return key(
          new PKCS8EncodedKeySpec(
              switch (block.label()) {
                case "ENCRYPTED PRIVATE KEY" -> OpenSslKeys.decryptPkcs8(der, password);
                case "RSA PRIVATE KEY" -> OpenSslKeys.rsaToPkcs8(der);
                case "EC PRIVATE KEY" -> OpenSslKeys.ellipticToPkcs8(der);
                default -> der;
              }));
    } catch (NoSuchAlgorithmException e) {
      throw new IOException(UNSUPPORTED, e);
    } catch (GeneralSecurityException | IOException | RuntimeException e) {
      // Bouncy Castle reports malformed ASN.1 by several unchecked exceptions
      throw new IOException(
          password.isEmpty()
              ? "its private key cannot be read; is a password missing?"
              : "its private key cannot be read; is the password right?",
          e);
    }
  }

  private static PrivateKey key(PKCS8EncodedKeySpec encoded) throws GeneralSecurityException {
    InvalidKeySpecException unknown = new InvalidKeySpecException("no algorithm fits the key");
    for (String algorithm : ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
      } catch (InvalidKeySpecException e) {
        unknown.addSuppressed(e);
      }
    }
    throw unknown;
  }
}
