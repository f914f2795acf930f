package dev.rondo.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class WarmUpThreadsTest {
  /** Field 19 in proc_pid_stat(5). */
  private static int ownNice() throws IOException {
    String stat = Files.readString(Path.of("/proc/thread-self/stat"));
    return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[16]);
  }

  @Test
  void lowersOnlyTheNamedThreads() throws Exception {
    int before = ownNice();
    FutureTask<Integer> named =
        new FutureTask<>(() -> {
          WarmUpThreads.renice(Set.of("lowered"), 19);
          return ownNice();
        });
    new Thread(named, "lowered").start();

    assertThat(named.get()).isEqualTo(19);
    assertThat(ownNice()).isEqualTo(before);
  }
}
