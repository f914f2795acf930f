package dev.rondo.server.admin.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessProbeTest {
  @TempDir Path proc;

  @Test
  void readsProc() throws IOException {
    Files.writeString(
        proc.resolve("status"), "Name:\tjava\nVmHWM:\t  999 kB\nVmRSS:\t  12345 kB\n");
    Files.writeString(
        proc.resolve("stat"), "42 (a (b) c) S 1 2 3 4 5 6 7 8 9 10 250 75 0 0 20 0\n");

    ProcessStats stats = new ProcessProbe(proc, () -> 0).stats();

    assertThat(stats.residentBytes()).isEqualTo(12345L * 1024);
    assertThat(stats.userCpuSeconds()).isEqualTo(2.5);
    assertThat(stats.systemCpuSeconds()).isEqualTo(0.75);
  }

  @Test
  void doesWithoutProc() {
    ProcessStats stats = new ProcessProbe(proc.resolve("missing"), () -> 0).stats();

    assertThat(stats.residentBytes()).isZero();
    assertThat(stats.userCpuSeconds()).isPositive();
    assertThat(stats.systemCpuSeconds()).isZero();
  }

  @Test
  void countsDirectMemoryThatTheRuntimeDoesNotSee() {
    long without = new ProcessProbe(proc, () -> 0).stats().directBytes();

    assertThat(new ProcessProbe(proc, () -> 1L << 40).stats().directBytes() - without)
        .isGreaterThan((1L << 40) - (1L << 30));
  }

  @Test
  void readsTheRuntime() {
    ProcessStats stats = new ProcessProbe(() -> 0).stats();

    assertThat(stats.heapUsedBytes()).isPositive().isLessThanOrEqualTo(stats.heapCommittedBytes());
    assertThat(stats.heapMaxBytes()).isGreaterThanOrEqualTo(stats.heapCommittedBytes());
    assertThat(stats.machineBytes()).isEqualTo(ProcessProbe.machineBytes()).isGreaterThan(1L << 20);
  }
}
