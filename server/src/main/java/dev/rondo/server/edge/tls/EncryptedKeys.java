package dev.rondo.server.edge.tls;

import static dev.rondo.server.edge.tls.Der.INTEGER;
import static dev.rondo.server.edge.tls.Der.OCTETS;
import static dev.rondo.server.edge.tls.Der.SEQUENCE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts private keys as OpenSSL encrypts them. Java 17 reads neither OpenSSL's traditional
 * format nor PBES2 (RFC 8018) with 3DES or AES-192.
 *
 * <p>An {@link IOException} says that the method is not supported. A wrong password gives a {@link
 * GeneralSecurityException}, or bytes that are no key.
 */
final class EncryptedKeys {
  /**
   * A cipher in CBC mode.
   *
   * @param name in the traditional format
   * @param identifier in PBES2
   * @param algorithm in Java
   */
  private record Method(String name, String identifier, String algorithm, int keyBytes) {}

  private static final List<Method> METHODS =
      List.of(
          new Method("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24),
          new Method("AES-128-CBC", "608648016503040102", "AES", 16),
          new Method("AES-192-CBC", "608648016503040116", "AES", 24),
          new Method("AES-256-CBC", "60864801650304012a", "AES", 32));

  private static final String PBES2 = "2a864886f70d01050d";
  private static final String PBKDF2 = "2a864886f70d01050c";
  private static final String HMAC_SHA1 = "2a864886f70d0207";
  private static final Map<String, String> DERIVATIONS =
      Map.ofEntries(
          Map.entry(HMAC_SHA1, "PBKDF2WithHmacSHA1"),
          Map.entry("2a864886f70d0208", "PBKDF2WithHmacSHA224"),
          Map.entry("2a864886f70d0209", "PBKDF2WithHmacSHA256"),
          Map.entry("2a864886f70d020a", "PBKDF2WithHmacSHA384"),
          Map.entry("2a864886f70d020b", "PBKDF2WithHmacSHA512"));

  private static final int TRADITIONAL_SALT_BYTES = 8;

  private EncryptedKeys() {}

  /**
   * Decrypts a block with the header DEK-Info.
   *
   * @param header its value: the cipher, a comma, and the initialization vector
   */
  static byte[] decryptTraditional(String header, byte[] encrypted, String password)
      throws IOException, GeneralSecurityException {
    Method method = method(each -> header.startsWith(each.name() + ","));
    byte[] vector = HexFormat.of().parseHex(header.substring(header.indexOf(',') + 1));
    byte[] salted =
        Der.join(
            password.getBytes(StandardCharsets.UTF_8),
            Arrays.copyOf(vector, TRADITIONAL_SALT_BYTES));
    MessageDigest md5 = MessageDigest.getInstance("MD5");
    byte[] first = md5.digest(salted);
    byte[] second = md5.digest(Der.join(first, salted));
    return decrypt(
        method, Arrays.copyOf(Der.join(first, second), method.keyBytes()), vector, encrypted);
  }

  /** Decrypts a block with the label ENCRYPTED PRIVATE KEY. */
  static PKCS8EncodedKeySpec decryptPkcs8(byte[] der, String password)
      throws IOException, GeneralSecurityException {
    ByteBuffer fields = Der.content(ByteBuffer.wrap(der), SEQUENCE);
    ByteBuffer scheme = Der.content(fields, SEQUENCE);
    if (!Der.identifier(scheme).equals(PBES2)) {
      return decryptPbes1(der, password);
    }
    ByteBuffer parameters = Der.content(scheme, SEQUENCE);
    ByteBuffer derivation = Der.content(parameters, SEQUENCE);
    ByteBuffer cipher = Der.content(parameters, SEQUENCE);
    String identifier = Der.identifier(cipher);
    Method method = method(each -> each.identifier().equals(identifier));
    byte[] key = derive(derivation, password, method.keyBytes());
    return new PKCS8EncodedKeySpec(
        decrypt(method, key, Der.bytes(cipher, OCTETS), Der.bytes(fields, OCTETS)));
  }

  private static byte[] derive(ByteBuffer derivation, String password, int keyBytes)
      throws IOException, GeneralSecurityException {
    if (!Der.identifier(derivation).equals(PBKDF2)) {
      throw unsupported();
    }
    ByteBuffer parameters = Der.content(derivation, SEQUENCE);
    byte[] salt = Der.bytes(parameters, OCTETS);
    int rounds = Der.integer(parameters);
    if (Der.isNext(parameters, INTEGER)) {
      Der.content(parameters, INTEGER); // the length of the key, which follows from the cipher
    }
    String algorithm =
        DERIVATIONS.get(
            parameters.hasRemaining()
                ? Der.identifier(Der.content(parameters, SEQUENCE))
                : HMAC_SHA1);
    if (algorithm == null) {
      throw unsupported();
    }
    return SecretKeyFactory.getInstance(algorithm)
        .generateSecret(new PBEKeySpec(password.toCharArray(), salt, rounds, keyBytes * Byte.SIZE))
        .getEncoded();
  }

  private static PKCS8EncodedKeySpec decryptPbes1(byte[] der, String password)
      throws IOException, GeneralSecurityException {
    EncryptedPrivateKeyInfo encrypted = new EncryptedPrivateKeyInfo(der);
    SecretKeyFactory keys;
    try {
      keys = SecretKeyFactory.getInstance(encrypted.getAlgName());
    } catch (NoSuchAlgorithmException e) {
      throw unsupported();
    }
    Cipher cipher = Cipher.getInstance(encrypted.getAlgName());
    cipher.init(
        Cipher.DECRYPT_MODE,
        keys.generateSecret(new PBEKeySpec(password.toCharArray())),
        encrypted.getAlgParameters());
    return encrypted.getKeySpec(cipher);
  }

  private static Method method(Predicate<Method> isNamed) throws IOException {
    return METHODS.stream().filter(isNamed).findFirst().orElseThrow(EncryptedKeys::unsupported);
  }

  private static byte[] decrypt(Method method, byte[] key, byte[] vector, byte[] encrypted)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(method.algorithm() + "/CBC/PKCS5Padding");
    cipher.init(
        Cipher.DECRYPT_MODE,
        new SecretKeySpec(key, method.algorithm()),
        new IvParameterSpec(vector));
    return cipher.doFinal(encrypted);
  }

  private static IOException unsupported() {
    return new IOException(
        "its key is encrypted by a method that is not supported; 'openssl pkcs8 -topk8 -v2 aes256' converts it");
  }
}
