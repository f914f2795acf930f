package dev.rondo.server.edge.tls;

import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;

/** The kinds of certified keys, by the implementations of TLS that can use them. */
enum KeyKind {
  /** RSA, P-256 and P-384. */
  COMMON,
  /** Ed25519 and Ed448, with which Netty's BoringSSL neither signs nor verifies. */
  EDWARDS,
  /** P-521, whose signatures BoringSSL does not accept from the other side. */
  LONG_CURVE,
  UNSUPPORTED;

  static KeyKind of(X509Certificate certificate) {
    PublicKey key = certificate.getPublicKey();
    if (key instanceof ECPublicKey elliptic) {
      return ofCurve(elliptic);
    }
    return switch (key.getAlgorithm()) {
      case "RSA" -> COMMON;
      case "EdDSA", "Ed25519", "Ed448" -> EDWARDS;
      default -> UNSUPPORTED;
    };
  }

  private static KeyKind ofCurve(ECPublicKey key) {
    try {
      AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
      curve.init(key.getParams());
      return switch (curve.getParameterSpec(ECGenParameterSpec.class).getName()) {
        case "1.2.840.10045.3.1.7", "secp256r1", "1.3.132.0.34", "secp384r1" -> COMMON;
        case "1.3.132.0.35", "secp521r1" -> LONG_CURVE;
        default -> UNSUPPORTED;
      };
    } catch (GeneralSecurityException _) {
      return UNSUPPORTED; // a curve without a name
    }
  }
}
