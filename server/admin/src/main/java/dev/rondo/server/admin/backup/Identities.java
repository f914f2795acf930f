package dev.rondo.server.admin.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.exceptionfactory.jagged.PayloadException;
import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

/** The private keys with which a tool decrypts backups; the counterpart of {@link Recipients}. */
public final class Identities {
  private final List<RecipientStanzaReader> readers;

  private Identities(List<RecipientStanzaReader> readers) {
    this.readers = readers;
  }

  /**
   * Reads files as {@code age-keygen} writes them.
   *
   * @throws BackupException if one has no key, or anything but keys and comments
   */
  public static Identities read(List<Path> files) throws IOException {
    List<RecipientStanzaReader> readers = new ArrayList<>();
    for (Path file : files) {
      List<String> keys =
          Files.readAllLines(file, ISO_8859_1).stream()
              .map(String::strip)
              .filter(line -> !line.isEmpty() && !line.startsWith("#"))
              .toList();
      if (keys.isEmpty()) {
        throw malformed(file);
      }
      for (String key : keys) {
        try {
          readers.add(X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(key));
        } catch (GeneralSecurityException | IllegalArgumentException _) {
          throw malformed(file); // the cause may quote the key
        }
      }
    }
    return new Identities(readers);
  }

  private static BackupException malformed(Path file) {
    return new BackupException(
        file + " is not an identity file of age-keygen, with lines that begin AGE-SECRET-KEY-1");
  }

  /**
   * Decrypts a file of a part into a new file.
   *
   * @param path the file's name in the part
   * @throws BackupException if no identity fits, or the file was changed
   */
  public void decrypt(BackupSet.Part part, String path, Path from, Path to) throws IOException {
    try (FileChannel file = FileChannel.open(from);
        InputStream in =
            Channels.newInputStream(
                new StandardDecryptingChannelFactory().newDecryptingChannel(file, readers))) {
      Files.copy(in, to);
    } catch (UnsupportedRecipientStanzaException e) {
      throw new BackupException(
          "%s is encrypted, and %s; it needs the private key of %s"
              .formatted(
                  part.location(),
                  readers.isEmpty() ? "--identity is missing" : "no key of --identity fits",
                  String.join(" or ", part.manifest().recipients())),
          e);
    } catch (GeneralSecurityException
        | PayloadException
        | BufferUnderflowException
        | IllegalArgumentException _) {
      // the library reports a malformed header with unchecked exceptions, too
      throw BackupException.damaged(part, path, "cannot be decrypted");
    }
  }
}
