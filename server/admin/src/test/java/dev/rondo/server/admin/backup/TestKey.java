package dev.rondo.server.admin.backup;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;

/** A key pair of age: the public key, and a file with the private one. */
public record TestKey(String recipient, Path file) {
  public static TestKey in(Path directory) throws IOException, GeneralSecurityException {
    KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
    Path file = Files.createTempFile(directory, "identity", ".txt");
    Files.writeString(
        file, "# public key: %s\n%s\n".formatted(pair.getPublic(), pair.getPrivate()));
    return new TestKey(pair.getPublic().toString(), file);
  }
}
