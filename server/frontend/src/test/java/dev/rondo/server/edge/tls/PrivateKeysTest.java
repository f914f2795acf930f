package dev.rondo.server.edge.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.Effort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("heavy")
class PrivateKeysTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "genrsa -out key 2048 | RSA",
        "genrsa -traditional -out key 2048 | RSA",
        "ecparam -name prime256v1 -genkey -out key | EC",
        "ecparam -name secp384r1 -genkey -noout -out key | EC",
        "genpkey -algorithm ed25519 -out key | EdDSA",
        "genpkey -algorithm ed25519 -des3 -pass pass:secret -out key | EdDSA",
        "genpkey -algorithm ed25519 -aes192 -pass pass:secret -out key | EdDSA",
        "genrsa -traditional -des3 -passout pass:secret -out key 2048 | RSA",
        "genrsa -traditional -aes256 -passout pass:secret -out key 2048 | RSA",
        "genpkey -algorithm rsa -pkeyopt rsa_keygen_bits:2048 -aes256 -pass pass:secret -out key | RSA",
      })
  void readsWhatOpenSslWrites(String arguments, String algorithm) throws IOException {
    TestCertificates files = new TestCertificates(directory);
    // a short RSA key has the same format, and is found much faster
    files.openssl(arguments.replace("2048", Integer.toString(Effort.of(1024, 2048))));
    files.openssl("req -x509 -key key -passin pass:secret -out crt -days 2 -subj /CN=self");
    var key = PrivateKeys.read(files.read("key"), arguments.contains("secret") ? "secret" : "");
    assertThat(key.getAlgorithm()).isEqualTo(algorithm);
    var chain = TlsFiles.certificates(files.read("crt"));
    assertThat(new Credentials(chain, key).belongTogether()).isTrue();
    files.openssl("genpkey -algorithm ed25519 -out other");
    var other = PrivateKeys.read(files.read("other"), "");
    assertThat(new Credentials(chain, other).belongTogether()).isFalse();
  }

  @Test
  void readsAKeyWithAnEmptyPassword() throws IOException {
    TestCertificates files = new TestCertificates(directory);
    files.openssl("genpkey -algorithm ed25519 -out plain");
    files.openssl("pkcs8 -topk8 -v2 aes256 -passout pass: -in plain -out key");
    assertThat(PrivateKeys.read(files.read("key"), ""))
        .isEqualTo(PrivateKeys.read(files.read("plain"), ""));
  }

  @Test
  void saysWhatIsMissing() {
    TestCertificates files = new TestCertificates(directory);
    files.make("some");
    assertThatThrownBy(() -> PrivateKeys.read(files.read("some.crt"), ""))
        .hasMessage("it has no private key in PEM format");
    files.openssl("genpkey -algorithm ed25519 -aes256 -pass pass:secret -out key");
    assertThatThrownBy(() -> PrivateKeys.read(files.read("key"), ""))
        .hasMessage("its private key cannot be read; is a password missing?");
    assertThatThrownBy(() -> PrivateKeys.read(files.read("key"), "wrong"))
        .hasMessage("its private key cannot be read; is the password right?");
    files.openssl(
        "genrsa -traditional -camellia128 -passout pass:secret -out old " + Effort.of(1024, 2048));
    assertThatThrownBy(() -> PrivateKeys.read(files.read("old"), "secret"))
        .hasMessageContaining("openssl pkcs8 -topk8");
  }

  @Test
  void rejectsTruncatedKey() {
    String cut = "-----BEGIN EC PRIVATE KEY-----\nMHcCAQEE\n-----END EC PRIVATE KEY-----\n";
    assertThatThrownBy(() -> PrivateKeys.read(cut, ""))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("cannot be read");
  }

  @ParameterizedTest
  @CsvSource({
    "pkcs8 -topk8 -v1 PBE-SHA1-3DES",
    "pkcs8 -topk8 -v2 des3 -v2prf hmacWithSHA1",
    "pkcs8 -topk8 -v2 aes128 -v2prf hmacWithSHA512",
    "ec -aes128"
  })
  void readsAKeyThatWasEncryptedAfterwards(String conversion) throws IOException {
    TestCertificates files = new TestCertificates(directory);
    files.openssl("ecparam -name prime256v1 -genkey -noout -out plain");
    files.openssl(conversion + " -in plain -passout pass:secret -out key");
    files.openssl("req -x509 -key plain -out crt -days 2 -subj /CN=self");

    var key = PrivateKeys.read(files.read("key"), "secret");

    assertThat(new Credentials(TlsFiles.certificates(files.read("crt")), key).belongTogether())
        .isTrue();
    assertThatThrownBy(() -> PrivateKeys.read(files.read("key"), "wrong"))
        .hasMessage("its private key cannot be read; is the password right?");
  }

  @ParameterizedTest
  @CsvSource({"ec -aes128", "pkcs8 -topk8 -v2 aes256", "pkcs8 -topk8 -v2 des3 -v2prf hmacWithSHA1"})
  void readsAKeyWhosePasswordIsNotAscii(String conversion) throws IOException {
    TestCertificates files = new TestCertificates(directory);
    Files.writeString(directory.resolve("password"), "grün€");
    files.openssl("ecparam -name prime256v1 -genkey -noout -out plain");
    files.openssl(conversion + " -in plain -passout file:password -out key");

    assertThat(PrivateKeys.read(files.read("key"), "grün€").getAlgorithm()).isEqualTo("EC");
  }
}
