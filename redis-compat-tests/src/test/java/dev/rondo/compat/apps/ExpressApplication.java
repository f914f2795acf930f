package dev.rondo.compat.apps;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.compat.support.Program;
import dev.rondo.storage.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The program {@code src/test/node/application.js}, a child process that ends with its owner. */
public final class ExpressApplication implements AutoCloseable {
  private static final Path SOURCE = Path.of("src", "test", "node");
  private static final List<String> FILES =
      List.of(
          ".npmrc",
          "package.json",
          "package-lock.json",
          "application.js",
          "browser.js",
          "cluster.js",
          "queues.js",
          "servers.js",
          "sessions.js");
  private static final Duration INSTALL_LIMIT = Duration.ofMinutes(3);
  private static final String READY = "listening ";

  private final Process process;
  private final String address;

  private ExpressApplication(Process process, String address) {
    this.process = process;
    this.address = address;
  }

  /** Skips a test without Node.js or npm. */
  public static void requireNode() {
    List.of("node", "npm").forEach(Prerequisites::requireProgram);
  }

  /**
   * Installs what the program needs below {@code target/node} when it is not there yet.
   *
   * @return the directory to run it in
   */
  public static synchronized Path install() throws IOException {
    Path home = Files.createDirectories(Path.of("target", "node").toAbsolutePath());

    for (String file : FILES) {
      Path copy = home.resolve(file);
      // a program of another test may be reading it
      if (!Files.exists(copy) || Files.mismatch(SOURCE.resolve(file), copy) >= 0) {
        Files.copy(SOURCE.resolve(file), copy, StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Path installed = home.resolve("installed-lock.json");
    Path wanted = home.resolve("package-lock.json");
    if (Files.exists(installed) && Files.mismatch(installed, wanted) < 0) {
      return home;
    }
    Program.Result npm =
        Program.run(
            INSTALL_LIMIT,
            "",
            List.of("npm", "ci", "--prefer-offline", "--prefix", home.toString()));
    if (npm.exitCode() != 0) {
      throw new IllegalStateException("npm ci ended with " + npm.exitCode() + "\n" + npm.output());
    }
    Files.copy(wanted, installed, StandardCopyOption.REPLACE_EXISTING);
    return home;
  }

  /**
   * Starts the program.
   *
   * @param kind {@code one} or {@code cluster}: which client it uses
   */
  static ExpressApplication start(Path home, String kind, List<Integer> ports) throws IOException {
    List<String> line = new ArrayList<>(List.of("node", "application.js", kind));
    ports.forEach(port -> line.add(Integer.toString(port)));
    Process process =
        new ProcessBuilder(line)
            .directory(home.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    BufferedReader output =
        new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8));
    String first = output.readLine();
    if (first == null || !first.startsWith(READY)) {
      process.destroyForcibly();
      throw new IllegalStateException("the application did not start: " + first);
    }
    return new ExpressApplication(
        process, "http://127.0.0.1:" + first.substring(READY.length()).strip());
  }

  /** Where it serves: {@code http://host:port}. */
  String address() {
    return address;
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
