package dev.rondo.server.command.scripting.runtime;

import dev.rondo.cluster.request.scratch.ScratchMemory;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * What a transaction sends when its changes are applied, such as published messages. Waiting tasks
 * count as memory of scripts. They run in portions, because a script can make more of them in a
 * second than the connections to other nodes hold. One thread at a time.
 */
final class AfterCommit {
  private static final long PORTION_BYTES = 256 << 10;

  private record Task(Runnable send, long bytes) {}

  private final Queue<Task> tasks = new ArrayDeque<>();
  private final ScratchMemory memory;
  private final Consumer<Runnable> whenArrived;

  /**
   * @param whenArrived runs its argument when the other nodes have what was sent before
   */
  AfterCommit(ScratchMemory memory, Consumer<Runnable> whenArrived) {
    this.memory = memory;
    this.whenArrived = whenArrived;
  }

  /**
   * @throws dev.rondo.storage.StoreException when there is no room
   */
  void add(Runnable send, long bytes) {
    memory.take(bytes);
    tasks.add(new Task(send, bytes));
  }

  boolean isEmpty() {
    return tasks.isEmpty();
  }

  /**
   * Runs all tasks in their order, and another one when their messages have arrived; perhaps on
   * other threads.
   */
  void run(Runnable then) {
    while (!tasks.isEmpty()) {
      runPortion();
      CompletableFuture<Boolean> arrived = new CompletableFuture<>();
      whenArrived.accept(() -> arrived.complete(true));
      if (!arrived.isDone()) {
        var _ = arrived.thenRun(() -> run(then));
        return;
      }
    }
    discard();
    then.run();
  }

  private void runPortion() {
    long bytes = 0;
    while (bytes < PORTION_BYTES && !tasks.isEmpty()) {
      Task task = tasks.remove();
      bytes += task.bytes();
      task.send().run();
    }
  }

  /** Forgets all tasks, and releases their memory. */
  void discard() {
    tasks.clear();
    memory.close();
  }
}
