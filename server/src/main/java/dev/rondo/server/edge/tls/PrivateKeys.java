package dev.rondo.server.edge.tls;

import static dev.rondo.server.edge.tls.Der.INTEGER;
import static dev.rondo.server.edge.tls.Der.OCTETS;
import static dev.rondo.server.edge.tls.Der.SEQUENCE;
import static dev.rondo.server.edge.tls.Der.content;
import static dev.rondo.server.edge.tls.Der.element;
import static dev.rondo.server.edge.tls.Der.join;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;

/**
 * Private keys in the forms in which OpenSSL writes them as PEM. Java reads PKCS #8 alone, so the
 * older forms for RSA (RFC 8017) and elliptic curves (RFC 5915) are wrapped into it.
 */
final class PrivateKeys {

  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS", "DSA");

  /** The first optional field of a key for an elliptic curve: which curve it is. */
  private static final int CURVE = 0xA0;

  /** The identifier of RSA keys, and an empty parameter. */
  private static final byte[] RSA = {
    0x06,
    0x09,
    0x2A,
    (byte) 0x86,
    0x48,
    (byte) 0x86,
    (byte) 0xF7,
    0x0D,
    0x01,
    0x01,
    0x01,
    0x05,
    0x00
  };

  /** The identifier of keys for elliptic curves. */
  private static final byte[] ELLIPTIC = {
    0x06, 0x07, 0x2A, (byte) 0x86, 0x48, (byte) 0xCE, 0x3D, 0x02, 0x01
  };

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
    try {
      String encryption = block.header("DEK-Info");
      byte[] der =
          encryption == null
              ? block.bytes()
              : EncryptedKeys.decryptTraditional(encryption, block.bytes(), password);
      return switch (block.label()) {
        case "PRIVATE KEY" -> key(new PKCS8EncodedKeySpec(der));
        case "ENCRYPTED PRIVATE KEY" -> key(EncryptedKeys.decryptPkcs8(der, password));
        case "RSA PRIVATE KEY" -> key(wrap(RSA, der));
        case "EC PRIVATE KEY" -> key(wrap(join(ELLIPTIC, curve(der)), der));
        default -> throw new IOException("its key has an unknown format: " + block.label());
      };
    } catch (GeneralSecurityException | IllegalArgumentException e) {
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

  /** PKCS #8: version 0, the algorithm, the key in its own format. */
  private static PKCS8EncodedKeySpec wrap(byte[] algorithm, byte[] key) {
    byte[] version = {INTEGER, 1, 0};
    return new PKCS8EncodedKeySpec(
        element(SEQUENCE, join(version, element(SEQUENCE, algorithm), element(OCTETS, key))));
  }

  /** Extracts the curve identifier, which follows the version and the key bytes. */
  private static byte[] curve(byte[] key) {
    ByteBuffer fields = content(ByteBuffer.wrap(key), SEQUENCE);
    content(fields, INTEGER);
    content(fields, OCTETS);
    return Der.bytes(fields, CURVE);
  }
}
