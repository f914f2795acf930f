package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.Bytes;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which failed batches run again as single commands. Node 0 runs them itself, or forwards them. */
final class RoutedBatchTest {

  /** The replies; null if the commands have to run separately. */
  private static List<String> runBatch(int coordinator, StoreException failure) {
    try (FrontEnds cluster = new FrontEnds(3, 3)) {
      cluster.failure = failure;
      String key = cluster.keyOf(cluster.node(coordinator), "k");
      return cluster.node(0).runBatch("INCR " + key, "FAIL " + key);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void batchDoesNotRunAgainAfterTheDiskHasFailed(int coordinator) {
    assertThat(runBatch(coordinator, StoreException.io("no fsync", new IOException())))
        .hasSize(2)
        .containsOnly("-MISCONF Errors writing to disk: no fsync\r\n");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void fullDiskDoesNotFailTheOtherCommands(int coordinator) {
    assertThat(runBatch(coordinator, StoreException.diskFull("no room"))).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void corruptKeyDoesNotFailTheOtherCommands(int coordinator) {
    assertThat(runBatch(coordinator, StoreException.unreadable(new Key(0, Bytes.of("k")))))
        .isNull();
  }
}
