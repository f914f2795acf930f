package dev.rondo.server.simulation;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.undo.RetainedFlush;
import dev.rondo.cluster.data.undo.UndoProgress;
import dev.rondo.cluster.data.undo.UndoScope;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Does what {@code rondo undo-flush} does, at one node. */
record UndoClient(Simulation simulation, SimMember at) {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int MAX_RETRIES = 100;

  /** As the command line does, it retries while the cluster is unavailable. */
  <T> T await(Consumer<Completion<T>> operation) {
    for (int retries = 0; ; retries++) {
      CompletableFuture<T> result = new CompletableFuture<>();
      Completion<T> done = Completions.of(result::complete, result::completeExceptionally);
      var _ = at.machine.scheduler().schedule(0, () -> operation.accept(done));
      simulation.runUntil("the answer", LIMIT, Duration.ofMillis(1), result::isDone);
      try {
        return result.join();
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof ClusterException) || retries == MAX_RETRIES) {
          throw (RuntimeException) e.getCause();
        }
        simulation.runFor(Duration.ofMillis(100));
      }
    }
  }

  UndoScope latest(boolean isForced) {
    return list().getFirst().scope(isForced);
  }

  void undo(UndoScope scope, int lastSlot) {
    long cursor = 0;
    while (ScanChunk.slotOf(cursor) <= lastSlot) {
      long from = cursor;
      cursor =
          this.<UndoProgress>await(done -> at.node().undo().step(scope, from, lastSlot, done))
              .nextCursor();
    }
  }

  void undo() {
    undo(latest(false), Slots.COUNT - 1);
  }

  List<RetainedFlush> list() {
    return await(at.node().undo()::list);
  }
}
