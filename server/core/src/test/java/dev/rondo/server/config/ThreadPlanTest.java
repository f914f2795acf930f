package dev.rondo.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadPlanTest {
  @ParameterizedTest
  @CsvSource({
    // CPUs, node-memory in MB, event loops, read threads
    "1, 448, 1, 4",
    "2, 8192, 1, 4",
    "4, 8192, 3, 12",
    "8, 1024, 7, 4",
    "8, 4096, 7, 16",
    "8, 8192, 7, 28",
    "64, 65536, 8, 32"
  })
  void followsCpusAndMemory(int cpus, long megabytes, int loops, int readThreads) {
    assertThat(ThreadPlan.eventLoops(Config.defaults(), cpus)).isEqualTo(loops);
    assertThat(ThreadPlan.readThreads(Config.defaults(), cpus, MemoryPlan.of(megabytes << 20)))
        .isEqualTo(readThreads);
  }

  @Test
  void takesWhatTheConfigSays() {
    Config config = ConfigSources.ofFlags("--io-threads", "20", "--read-threads", "100").resolve();

    assertThat(ThreadPlan.eventLoops(config, 2)).isEqualTo(20);
    assertThat(ThreadPlan.readThreads(config, 2, MemoryPlan.of(1L << 30))).isEqualTo(100);
  }

  @Test
  void onlyLargeNodesAreAdvisedToHaveMoreLoops() {
    assertThat(ThreadPlan.advisedLoops(10)).isEmpty();
    assertThat(ThreadPlan.advisedLoops(11)).hasValue(9);
    assertThat(ThreadPlan.advisedLoops(64)).hasValue(16);
  }
}
