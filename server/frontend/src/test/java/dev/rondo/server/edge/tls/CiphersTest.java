package dev.rondo.server.edge.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CiphersTest {
  private static final SSLParameters KNOWN =
      new SSLParameters(
          new String[] {
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384",
            "TLS_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_EMPTY_RENEGOTIATION_INFO_SCSV"
          });

  @ParameterizedTest
  @CsvSource({
    "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, ECDHE-RSA-AES128-GCM-SHA256",
    "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, ECDHE-ECDSA-CHACHA20-POLY1305",
    "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384, ECDHE-RSA-AES256-SHA384",
    "TLS_RSA_WITH_AES_128_GCM_SHA256, AES128-GCM-SHA256",
    "TLS_AES_256_GCM_SHA384, TLS_AES_256_GCM_SHA384",
  })
  void knowsTheNamesOfOpenSsl(String java, String openSsl) {
    assertThat(Ciphers.openSslName(java)).isEqualTo(openSsl);
  }

  @Test
  void choosesAllUnlessSomeAreNamed() throws IOException {
    assertThat(Ciphers.choose("", "", KNOWN)).hasSize(5);
    assertThat(Ciphers.choose("DEFAULT:!MEDIUM", "", KNOWN)).hasSize(5);
    assertThat(Ciphers.choose("HIGH:!AES128-GCM-SHA256", "TLS_AES_256_GCM_SHA384", KNOWN))
        .containsExactly(
            "TLS_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384");
    assertThat(Ciphers.choose("aes128-gcm-sha256:ECDHE-RSA-AES128-GCM-SHA256", "", KNOWN))
        .isEqualTo(
            List.of(
                "TLS_AES_256_GCM_SHA384",
                "TLS_CHACHA20_POLY1305_SHA256",
                "TLS_RSA_WITH_AES_128_GCM_SHA256",
                "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"));
  }

  @Test
  void namesTheUnknownCipher() {
    assertThatThrownBy(() -> Ciphers.choose("RC4-MD5", "", KNOWN))
        .hasMessageStartingWith("'RC4-MD5' is not a supported cipher; there are ECDHE-RSA");
  }

  @Test
  void everyCipherOfThisRuntimeHasAName() throws IOException, NoSuchAlgorithmException {
    SSLParameters known = SSLContext.getDefault().getDefaultSSLParameters();
    for (String cipher : Ciphers.choose("", "", known)) {
      String name = Ciphers.openSslName(cipher);
      boolean of13 = name.equals(cipher);
      assertThat(Ciphers.choose(of13 ? "" : name, of13 ? name : "", known)).contains(cipher);
    }
  }
}
