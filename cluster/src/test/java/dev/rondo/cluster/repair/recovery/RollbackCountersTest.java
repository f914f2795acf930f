package dev.rondo.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.storage.Patience;
import dev.rondo.storage.engine.DiskStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RollbackCountersTest {
  private static final NodeId PEER = new NodeId(2);

  @AutoClose private final DiskStore store = HeapStores.open(8 << 20, InstantSource.system(), 1);
  private final FillingFile file = new FillingFile();
  private final RollbackCounters counters = new RollbackCounters(file, store);

  private static final class FillingFile implements StateFile {
    volatile boolean isFull;
    private volatile byte[] saved;

    @Override
    public byte[] load() {
      return saved;
    }

    @Override
    public void save(byte[] bytes) {
      if (isFull) {
        throw new UncheckedIOException(new IOException("No space left on device"));
      }
      saved = bytes;
    }
  }

  @Test
  void counterIsSentOnlyAfterASaveHasSucceeded() {
    file.isFull = true;
    counters.raise(PEER, 7);
    assertThat(counters.save(List.of(PEER))).isTrue();
    Patience.await().alias("a retry").until(() -> counters.save(List.of(PEER)));
    assertThat(counters.toSend(PEER)).isZero();

    file.isFull = false;
    Patience.await().until(() -> !counters.save(List.of(PEER)) && counters.toSend(PEER) == 8);

    assertThat(new RollbackCounters(file, store).toSend(PEER)).isEqualTo(8);
  }

  @Test
  void needToRecoverSurvivesARestart() {
    assertThat(counters.wentBack()).isFalse();

    counters.saveWentBack();

    assertThat(new RollbackCounters(file, store).wentBack()).isTrue();
  }
}
