package dev.rondo.cluster.request.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.Completion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdmissionTest {
  private final Admission admission = new Admission(8);
  private final List<Completion<Boolean>> started = new ArrayList<>();
  private final List<Boolean> results = new ArrayList<>();
  private final Completion<Boolean> done = Completions.of(results::add, _ -> results.add(false));

  @Test
  void commandsWaitUntilOthersHaveEnded() {
    for (int i = 0; i < 6; i++) {
      admission.run(i == 0 ? 1000 : 2, done, started::add);
    }
    assertThat(started).hasSize(4);
    started.get(1).failure(new IllegalStateException());
    assertThat(started).hasSize(5);
    for (int i = 0; i < 50_000; i++) {
      admission.run(2, done, ended -> ended.success(true));
    }
    started.get(0).success(true);
    started.get(2).success(true);
    assertThat(results).hasSize(50_003);
  }
}
