package dev.rondo.server.tools.cli;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class TrainCommandTest {
  @Test
  void needsMemoryOnTheMachineAndInTheContainer() throws IOException {
    String plenty = "MemFree: 1024 kB\nMemAvailable:    4194304 kB\n";
    TrainCommand.requireMemory(plenty, 8L << 30);
    assertThatThrownBy(() -> TrainCommand.requireMemory(plenty, 1L << 30))
        .hasMessageEndingWith("1024 MB are available");
    assertThatThrownBy(() -> TrainCommand.requireMemory("MemAvailable: 512000 kB", 8L << 30))
        .hasMessageEndingWith("500 MB are available");
  }
}
