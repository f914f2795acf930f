package dev.rondo.cluster.network.netty;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secret that all nodes of a cluster share. It proves that a node belongs to the cluster; it
 * does not encrypt the connection.
 */
public final class ClusterSecret {
  private static final String ALGORITHM = "HmacSHA256";

  private final SecretKeySpec key;

  /**
   * @param secret may be empty: then every node with the cluster's name is admitted
   */
  public ClusterSecret(String secret) {
    // HMAC pads a short key with zero bytes, so one zero byte is equivalent to the empty key, which
    // SecretKeySpec refuses
    byte[] bytes = secret.isEmpty() ? new byte[1] : secret.getBytes(UTF_8);
    this.key = new SecretKeySpec(bytes, ALGORITHM);
  }

  /** The HMAC-SHA256 of the parts in this order: 32 bytes. */
  byte[] sign(byte[]... parts) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      for (byte[] part : parts) {
        mac.update(part);
      }
      return mac.doFinal();
    } catch (NoSuchAlgorithmException | InvalidKeyException e) {
      throw new IllegalStateException("every Java runtime has " + ALGORITHM, e);
    }
  }

  /** Whether a proof is the signature of the parts; takes the same time for any wrong proof. */
  boolean verifies(byte[] proof, byte[]... parts) {
    return MessageDigest.isEqual(proof, sign(parts));
  }

  /** Does not contain the secret. */
  @Override
  public String toString() {
    return "ClusterSecret";
  }
}
