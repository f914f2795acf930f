package dev.rondo.compat.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** A {@code rondo import} or {@code rondo export} in a process of its own. */
final class RunningCopy implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(2);

  private final Path output;
  private final Process process;

  RunningCopy(Path directory, String... words) throws IOException {
    this.output = Files.createTempFile(directory, "copy-", ".txt");
    this.process = RondoProcess.begin(output, words);
  }

  /** Begins a copy, and returns when it follows changes. */
  static RunningCopy following(Path directory, String... words) throws IOException {
    RunningCopy copy = new RunningCopy(directory, words);
    try {
      Awaitility.await().atMost(LIMIT).until(copy::isFollowing);
      return copy;
    } catch (RuntimeException | AssertionError e) {
      copy.close();
      throw e;
    }
  }

  /** Fails if the command has ended. */
  boolean isFollowing() {
    assertThat(isAlive()).as(this::output).isTrue();
    return output().contains("press Enter");
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Returns the exit code. */
  int pressEnter() throws IOException, InterruptedException {
    assertThat(isAlive()).as(this::output).isTrue();
    try (OutputStream keyboard = process.getOutputStream()) {
      keyboard.write('\n');
    }
    return awaitExit();
  }

  int awaitExit() throws InterruptedException {
    assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as(this::output).isTrue();
    return process.exitValue();
  }

  String output() {
    try {
      return Files.readString(output, ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
