package dev.rondo.server.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Private keys in the forms in which OpenSSL writes them as PEM. Java reads PKCS #8 alone, so the
 * older forms for RSA (RFC 8017) and elliptic curves (RFC 5915) are wrapped into it.
 */
final class PrivateKeys {
  private static final Pattern BLOCK =
      Pattern.compile(
          "-----BEGIN ([A-Z0-9 ]*PRIVATE KEY)-----(.*?)-----END \\1-----", Pattern.DOTALL);

  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

  private static final int INTEGER = 0x02;
  private static final int OCTETS = 0x04;
  private static final int SEQUENCE = 0x30;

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
    Matcher block = BLOCK.matcher(file);
    if (!block.find()) {
      throw new IOException("it has no private key in PEM format");
    }
    if (block.group(2).contains("Proc-Type:")) {
      throw new IOException(
          "its key is encrypted in an outdated format; 'openssl pkcs8 -topk8' converts it");
    }
    try {
      byte[] der = Base64.getMimeDecoder().decode(block.group(2));
      return switch (block.group(1)) {
        case "PRIVATE KEY" -> key(new PKCS8EncodedKeySpec(der));
        case "ENCRYPTED PRIVATE KEY" -> key(decrypt(der, password));
        case "RSA PRIVATE KEY" -> key(wrap(RSA, der));
        case "EC PRIVATE KEY" -> key(wrap(join(ELLIPTIC, curve(der)), der));
        default -> throw new IOException("its key has an unknown format: " + block.group(1));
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

  private static PKCS8EncodedKeySpec decrypt(byte[] der, String password)
      throws IOException, GeneralSecurityException {
    EncryptedPrivateKeyInfo encrypted = new EncryptedPrivateKeyInfo(der);
    // for PBES2, the parameters' toString() gives the algorithm name
    String method =
        encrypted.getAlgName().equals("PBES2") || encrypted.getAlgName().startsWith("1.")
            ? encrypted.getAlgParameters().toString()
            : encrypted.getAlgName();
    Cipher cipher = Cipher.getInstance(method);
    cipher.init(
        Cipher.DECRYPT_MODE,
        SecretKeyFactory.getInstance(method).generateSecret(new PBEKeySpec(password.toCharArray())),
        encrypted.getAlgParameters());
    return encrypted.getKeySpec(cipher);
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
    ByteBuffer curve = content(fields, CURVE);
    byte[] identifier = new byte[curve.remaining()];
    curve.get(identifier);
    return identifier;
  }

  /** Reads an element of DER, and returns what is in it. */
  private static ByteBuffer content(ByteBuffer from, int tag) {
    if (from.remaining() < 2 || Byte.toUnsignedInt(from.get()) != tag) {
      throw new IllegalArgumentException("not the expected element");
    }
    int length = Byte.toUnsignedInt(from.get());
    if (length > 0x80) {
      int lengthBytes = length - 0x80;
      length = 0;
      for (int i = 0; i < lengthBytes && from.hasRemaining(); i++) {
        length = length << 8 | Byte.toUnsignedInt(from.get());
      }
    }
    if (length < 0 || length > from.remaining()) {
      throw new IllegalArgumentException("an element is cut off");
    }
    ByteBuffer content = from.slice(from.position(), length);
    from.position(from.position() + length);
    return content;
  }

  private static byte[] element(int tag, byte[] content) {
    // DER demands the shortest form; the length of a key takes two bytes at most
    int length = content.length;
    byte[] head;
    if (length < 0x80) {
      head = new byte[] {(byte) tag, (byte) length};
    } else if (length < 0x100) {
      head = new byte[] {(byte) tag, (byte) 0x81, (byte) length};
    } else {
      head = new byte[] {(byte) tag, (byte) 0x82, (byte) (length >>> 8), (byte) length};
    }
    return join(head, content);
  }

  private static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }
}
