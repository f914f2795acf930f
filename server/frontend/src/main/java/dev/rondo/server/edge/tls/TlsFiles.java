package dev.rondo.server.edge.tls;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ProcessSettings;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.server.redis.syntax.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The contents of the files that the settings name, as they were at one moment.
 *
 * @param authorities one file each; null when the settings name none
 */
record TlsFiles(
    @Nullable String certificate,
    @Nullable String key,
    @Nullable String clientCertificate,
    @Nullable String clientKey,
    @Nullable List<String> authorities) {
  /** Far more than any list of authorities has. */
  private static final long MAX_FILE_BYTES = 16 << 20;

  static TlsFiles read(Config config) throws IOException {
    return new TlsFiles(
        read(config, TlsSettings.CERT_FILE),
        read(config, TlsSettings.KEY_FILE),
        read(config, TlsSettings.CLIENT_CERT_FILE),
        read(config, TlsSettings.CLIENT_KEY_FILE),
        authorities(config));
  }

  private static @Nullable String read(Config config, Setting<String> setting) throws IOException {
    Path file = ProcessSettings.file(config, setting);
    return file == null ? null : read(file, setting.name());
  }

  /**
   * Reads one file.
   *
   * @param setting the setting that names the file, for error messages
   */
  static String read(Path file, String setting) throws IOException {
    try {
      if (Files.size(file) > MAX_FILE_BYTES) {
        throw new IOException("it is too large for certificates");
      }
      return TextFile.read(file);
    } catch (NoSuchFileException e) {
      throw new IOException(setting + ": there is no file " + file, e);
    } catch (IOException e) {
      throw new IOException(setting + ": cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  private static @Nullable List<String> authorities(Config config) throws IOException {
    String bundle = read(config, TlsSettings.CA_CERT_FILE);
    Path directory = ProcessSettings.file(config, TlsSettings.CA_CERT_DIR);
    if (bundle == null && directory == null) {
      return null;
    }
    List<String> all = new ArrayList<>();
    if (bundle != null) {
      all.add(bundle);
    }
    if (directory != null) {
      try (Stream<Path> files = Files.list(directory)) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          all.add(read(file, TlsSettings.CA_CERT_DIR.name()));
        }
      }
    }
    return all;
  }

  /** Parses the certificates of a file, in file order. Keys and comments in it are skipped. */
  static List<X509Certificate> certificates(String file) throws IOException {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      List<Pem> blocks = Pem.blocks(file);
      List<Certificate> found = new ArrayList<>();
      if (blocks.isEmpty()) { // perhaps DER
        found.addAll(
            factory.generateCertificates(
                new ByteArrayInputStream(file.getBytes(StandardCharsets.ISO_8859_1))));
      } else if (file.split("-----BEGIN ", -1).length - 1 != blocks.size()) {
        throw new IOException("it has a block that does not end");
      }
      for (Pem block : blocks) {
        if (block.label().endsWith("CERTIFICATE")) {
          found.add(factory.generateCertificate(new ByteArrayInputStream(block.bytes())));
        } else if (block.label().equals("PKCS7")) {
          found.addAll(factory.generateCertificates(new ByteArrayInputStream(block.bytes())));
        }
      }
      return found.stream().map(X509Certificate.class::cast).toList();
    } catch (CertificateException | IllegalArgumentException e) {
      throw new IOException("it has a certificate that cannot be read", e);
    }
  }
}
