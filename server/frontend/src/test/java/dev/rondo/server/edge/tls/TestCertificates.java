package dev.rondo.server.edge.tls;

import dev.rondo.storage.Prerequisites;
import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A directory with certificates, made as administrators make them. Needs openssl. */
public final class TestCertificates {
  private static final Path SCRIPT = WorkingTree.resolve("scripts/certificates");

  private final Path directory;

  public TestCertificates(Path directory) {
    this.directory = directory;
  }

  Path file(String name) {
    return directory.resolve(name);
  }

  /**
   * Makes {@code NAME.crt} and {@code NAME.key} for each name, and an authority if there is none.
   */
  public void make(String... names) {
    List<String> command = new ArrayList<>(List.of(SCRIPT.toString(), directory.toString()));
    command.addAll(List.of(names));
    run(command);
  }

  /** Runs openssl in the directory. */
  public void openssl(String arguments) {
    List<String> command = new ArrayList<>(List.of("openssl"));
    command.addAll(List.of(arguments.split(" ")));
    run(command);
  }

  private void run(List<String> command) {
    Prerequisites.requireProgram("openssl");
    try {
      Files.createDirectories(directory);
      Process process =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException(String.join(" ", command) + ": " + output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  String read(String name) {
    try {
      return Files.readString(file(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
