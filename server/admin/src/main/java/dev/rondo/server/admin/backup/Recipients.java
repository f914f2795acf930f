package dev.rondo.server.admin.backup;

import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.Stream;

/** The public keys to which a node encrypts its backups, in the format of {@code age}. */
public final class Recipients {
  /** Backups are not encrypted, although the operator has not chosen that. */
  public static final Recipients UNSET = new Recipients(List.of());

  /** The operator has chosen backups without encryption. */
  public static final Recipients NONE = new Recipients(List.of());

  private final List<String> keys;
  private final List<RecipientStanzaWriter> writers;

  private Recipients(List<String> keys) {
    this.keys = keys;
    this.writers = keys.stream().map(Recipients::writerOf).toList();
  }

  /**
   * Parses the setting {@code backup-recipients}.
   *
   * @throws BackupException if a key is malformed
   */
  public static Recipients parse(String setting) {
    return switch (setting.strip()) {
      case "" -> UNSET;
      case "none" -> NONE;
      case String keys ->
          new Recipients(Stream.of(keys.split("\\s*,\\s*|\\s+", -1)).distinct().sorted().toList());
    };
  }

  /** A failure does not quote the key, which may be a private one. */
  private static RecipientStanzaWriter writerOf(String key) {
    try {
      return X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(key);
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      throw new BackupException(
          "it must be none, or public keys as 'age-keygen -y' prints them: age1 and 58 characters");
    }
  }

  /** Ascending; empty if backups are not encrypted. */
  List<String> keys() {
    return keys;
  }

  /** Writes a new file that each of the recipients can decrypt. */
  void encrypt(FilePrefix from, Path to) throws IOException {
    try (InputStream in = from.open();
        FileChannel file =
            FileChannel.open(to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        OutputStream out =
            Channels.newOutputStream(
                new StandardEncryptingChannelFactory().newEncryptingChannel(file, writers))) {
      in.transferTo(out);
    } catch (GeneralSecurityException e) {
      throw new BackupException("cannot encrypt to backup-recipients: " + e.getMessage(), e);
    }
  }
}
