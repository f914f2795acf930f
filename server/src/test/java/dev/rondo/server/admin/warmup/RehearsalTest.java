package dev.rondo.server.admin.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.node.RondoServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scratch cluster of a node that warms up. */
@Tag("heavy")
final class RehearsalTest {
  @TempDir Path directory;

  @Test
  void servesRequestsAndLeavesNoFiles() throws IOException {
    Rehearsal rehearsal =
        new Rehearsal(
            config -> RondoServer.start(config)::shutdown,
            directory.resolve("scratch"),
            TimeUnit.SECONDS.toNanos(1),
            0);

    assertThat(rehearsal.rehearse()).isPositive();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void endsWhenItsNodeStops() {
    Rehearsal rehearsal =
        new Rehearsal(
            config -> RondoServer.start(config)::shutdown,
            directory.resolve("scratch"),
            TimeUnit.HOURS.toNanos(1),
            0);
    assertThat(rehearsal.isOver()).isFalse();

    rehearsal.cancel();

    assertThat(rehearsal.isOver()).isTrue();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void failureEndsIt() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    Rehearsal rehearsal =
        new Rehearsal(
            config -> RondoServer.start(config)::shutdown,
            file.resolve("scratch"),
            TimeUnit.HOURS.toNanos(1),
            0);
    var unused = rehearsal.isOver();

    rehearsal.cancel();

    assertThat(rehearsal.isOver()).isTrue();
  }
}
