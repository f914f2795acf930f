package dev.rondo.server.edge.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/**
 * Converts OpenSSL's keys to plain PKCS #8, which Java reads. Only this class uses Bouncy Castle,
 * so a plain key does not load its signed jars. Its provider is not installed in the JVM.
 */
final class OpenSslKeys {
  private OpenSslKeys() {}

  static byte[] rsaToPkcs8(byte[] der) throws IOException {
    var rsa = new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
    return new PrivateKeyInfo(rsa, RSAPrivateKey.getInstance(der)).getEncoded();
  }

  static byte[] ellipticToPkcs8(byte[] der) throws IOException {
    ECPrivateKey key = ECPrivateKey.getInstance(der);
    var curve =
        new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, key.getParametersObject());
    return new PrivateKeyInfo(curve, key).getEncoded();
  }

  /**
   * Decrypts a block whose header DEK-Info has the cipher, a comma, and the initialization vector.
   */
  static byte[] decryptTraditional(String header, byte[] encrypted, String password)
      throws IOException {
    // OpenSSL hashes UTF-8, while Bouncy Castle takes one byte of each character
    char[] bytes =
        new String(password.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)
            .toCharArray();
    int comma = header.indexOf(',');
    return new BcPEMDecryptorProvider(bytes)
        .get(header.substring(0, comma))
        .decrypt(encrypted, HexFormat.of().parseHex(header.substring(comma + 1)));
  }

  /** Decrypts a block with the label ENCRYPTED PRIVATE KEY. */
  static byte[] decryptPkcs8(byte[] der, String password)
      throws IOException, NoSuchAlgorithmException {
    var encrypted = new PKCS8EncryptedPrivateKeyInfo(der);
    // Bouncy Castle refuses an empty password. HMAC pads its key with zeros, so one zero is the
    // same.
    boolean needsZero =
        password.isEmpty()
            && encrypted
                .getEncryptionAlgorithm()
                .getAlgorithm()
                .equals(PKCSObjectIdentifiers.id_PBES2);
    var decryptors =
        new JcePKCSPBEInputDecryptorProviderBuilder()
            .setProvider(new BouncyCastleProvider())
            .build(needsZero ? new char[1] : password.toCharArray());
    try {
      return encrypted.decryptPrivateKeyInfo(decryptors).getEncoded();
    } catch (PKCSException e) {
      if (e.getCause() instanceof OperatorCreationException && !password.isEmpty()) {
        throw new NoSuchAlgorithmException(e);
      }
      throw new IOException(e);
    }
  }
}
