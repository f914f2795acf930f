package dev.rondo.server.edge.drain;

import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.node.Node;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The steps of a graceful shutdown that involve other nodes. Each blocks the stopping thread.
 *
 * @param scheduler runs the node's timers
 */
public record MemberStop(Node node, Scheduler scheduler) {

  /** A stop continues after this time even if the timers hang. */
  private static final long MAX_HANDOVER_SECONDS = 15;

  /** See {@link Drain.Successors#announceStop}. */
  public boolean announce(long noticeMillis) {
    var _ = scheduler.schedule(0, node::announceStop);
    boolean hasSuccessor =
        node.members().live().stream()
            .anyMatch(
                each -> each.state() == MemberState.UP && !each.id().equals(node.state().self()));
    if (hasSuccessor) {
      awaitTimers(done -> scheduler.schedule(noticeMillis, done));
    }
    return hasSuccessor;
  }

  /**
   * Passes this node's work to the others.
   *
   * @param whenSent runs a task when they have the messages for their subscribers
   */
  public void handOver(Consumer<Runnable> whenSent) {
    awaitTimers(done -> scheduler.schedule(0, () -> node.handOver(() -> whenSent.accept(done))));
  }

  /** Blocks the stopping thread until a timer has run the task that it is given. */
  private static void awaitTimers(Function<Runnable, Scheduler.Timer> start) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    var _ = start.apply(() -> done.complete(true));
    done.completeOnTimeout(false, MAX_HANDOVER_SECONDS, TimeUnit.SECONDS).join();
  }
}
