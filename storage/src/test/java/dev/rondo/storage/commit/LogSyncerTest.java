package dev.rondo.storage.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LogSyncerTest {
  private final ControlledSink sink = new ControlledSink();
  private final LogSyncer syncer = new LogSyncer(sink);
  private final List<StoreException> failures = new ArrayList<>();

  @Test
  void syncsOnlyWhenSomethingWasWritten() {
    syncer.sync(failures::add);
    assertThat(sink.syncs).hasValue(0);
    syncer.written(false);
    assertThat(syncer.isSynced()).isFalse();
    syncer.sync(failures::add);
    assertThat(sink.syncs).hasValue(1);
    assertThat(syncer.isSynced()).isTrue();
    syncer.sync(failures::add);
    assertThat(sink.syncs).hasValue(1);
  }

  @Test
  void runsTasksWhenWhatTheyWaitForIsOnDisk() {
    AtomicBoolean ran = new AtomicBoolean();
    syncer.whenSynced(() -> ran.set(true));
    assertThat(ran).isTrue();
    ran.set(false);
    syncer.written(false);
    syncer.whenSynced(() -> ran.set(true));
    assertThat(ran).isFalse();
    syncer.sync(failures::add);
    assertThat(ran).isTrue();
  }

  @Test
  void aForcedBatchCarriesEverythingBeforeIt() {
    AtomicBoolean ran = new AtomicBoolean();
    syncer.written(false);
    syncer.whenSynced(() -> ran.set(true));
    syncer.written(true);
    assertThat(ran).isTrue();
    assertThat(syncer.isSynced()).isTrue();
  }

  @Test
  void reportsFailureWithoutRunning() {
    AtomicBoolean ran = new AtomicBoolean();
    syncer.written(false);
    syncer.whenSynced(() -> ran.set(true));
    sink.failing = true;
    syncer.sync(failures::add);
    assertThat(failures).hasSize(1);
    assertThat(ran).isFalse();
    assertThat(syncer.isSynced()).isFalse();
  }
}
