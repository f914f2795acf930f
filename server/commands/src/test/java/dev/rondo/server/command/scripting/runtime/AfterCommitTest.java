package dev.rondo.server.command.scripting.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.request.scratch.ScratchMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AfterCommitTest {
  private final AtomicLong held = new AtomicLong();
  private final ScratchMemory memory = new ScratchMemory(bytes -> held.addAndGet(bytes) >= 0);
  private final List<String> ran = new ArrayList<>();

  @Test
  void aPortionWaitsUntilTheLastOneHasArrived() {
    Queue<Runnable> waiting = new ArrayDeque<>();
    AfterCommit tasks = new AfterCommit(memory, waiting::add);
    List.of("a", "b", "c").forEach(name -> tasks.add(() -> ran.add(name), 200_000));

    tasks.run(() -> ran.add("reply"));
    assertThat(ran).containsExactly("a", "b");
    assertThat(held).hasPositiveValue();

    waiting.remove().run();
    assertThat(ran).containsExactly("a", "b", "c");
    waiting.remove().run();
    assertThat(ran).containsExactly("a", "b", "c", "reply");
    assertThat(waiting).isEmpty();
    assertThat(held).hasValue(0);
  }

  @Test
  void portionsThatArriveAtOnceDoNotFillTheStack() {
    AfterCommit tasks = new AfterCommit(memory, Runnable::run);
    for (int i = 0; i < 100_000; i++) {
      tasks.add(() -> {}, 1 << 20);
    }
    tasks.run(() -> ran.add("reply"));
    assertThat(ran).containsExactly("reply");
  }
}
