package dev.rondo.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BusyTimeTest {
  private static final long YEAR_NANOS = 365 * 86_400 * 1_000_000_000L;

  @TempDir Path directory;

  private BusyTime ofThisThread() {
    return new BusyTime(Thread.currentThread().threadId(), directory.resolve("schedstat"));
  }

  @Test
  void addsTheTimeInTheRunQueue() throws IOException {
    Files.writeString(directory.resolve("schedstat"), "5 " + YEAR_NANOS + " 7\n");
    assertThat(ofThisThread().getAsLong()).isGreaterThan(YEAR_NANOS);
  }

  @Test
  void isTheCpuTimeWithoutStatistics() {
    assertThat(ofThisThread().getAsLong()).isBetween(1L, YEAR_NANOS);
  }
}
