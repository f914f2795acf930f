package dev.rondo.server.admin.backup;

import dev.rondo.storage.bytes.Hashes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;

/** Checksums of bytes and files. A SHA-256 is as {@code sha256sum} shows it. */
public final class Digests {
  private static final String SHA_256 = "SHA-256";
  private static final int BUFFER_BYTES = 256 << 10;

  private Digests() {}

  public static String sha256(byte[] bytes) {
    return Hashes.hex(SHA_256, bytes);
  }

  public static String sha256(FilePrefix file) throws IOException {
    return HexFormat.of().formatHex(read(file, SHA_256, OutputStream.nullOutputStream()));
  }

  /** The header {@code Content-MD5}. */
  static String contentMd5(byte[] bytes) {
    return Base64.getEncoder().encodeToString(Hashes.digest("MD5").digest(bytes));
  }

  /** The header {@code Content-MD5} for the first bytes of a file. */
  static String contentMd5(FilePrefix file) throws IOException {
    return Base64.getEncoder().encodeToString(read(file, "MD5", OutputStream.nullOutputStream()));
  }

  /** Copies the first bytes of a file to a new one, fsyncs that, and returns their SHA-256. */
  static String copy(FilePrefix from, Path to) throws IOException {
    try (FileChannel out =
        FileChannel.open(to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      byte[] digest = read(from, SHA_256, Channels.newOutputStream(out));
      out.force(true);
      return HexFormat.of().formatHex(digest);
    }
  }

  private static byte[] read(FilePrefix file, String algorithm, OutputStream copy)
      throws IOException {
    MessageDigest digest = Hashes.digest(algorithm);
    try (InputStream in = file.open()) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        digest.update(buffer, 0, read);
        copy.write(buffer, 0, read);
      }
    }
    return digest.digest();
  }
}
