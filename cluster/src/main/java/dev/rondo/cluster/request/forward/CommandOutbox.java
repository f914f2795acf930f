package dev.rondo.cluster.request.forward;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.Batcher;
import dev.rondo.cluster.network.transport.Iterations;
import dev.rondo.cluster.request.forward.CommandBatch.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/**
 * The reads, or the other commands, that one event loop is about to forward. Usually they are sent
 * at the end of its iteration.
 *
 * <p>Under load, many small batches would follow each other, and each costs as much as several
 * commands. So, as in Nagle's algorithm, a small number of commands waits briefly for the replies
 * to the previous batches. With many nodes, batches are small even then. Small batches
 * <i>linger</i> for half as long as those replies took, while the answered clients send again. Used
 * only on its event loop, except for {@link #replied}.
 *
 * <p>Lingering pays with five nodes; with three it saves little, and delays pipelines. Lingering
 * longer, or holding back replies, saves messages but no CPU time. The cost: under load a forwarded
 * command may take two and a half round trips instead of one. A node that stops delays the commands
 * for other nodes by 3 ms, until it is suspected.
 */
final class CommandOutbox {
  /**
   * The fewest commands in a round of batches whose replies later commands wait for. Fewer commands
   * do not indicate load.
   */
  static final int MIN_AWAITED = 4;

  /**
   * Once this many commands are waiting they are sent, because a larger batch would gain little.
   */
  static final int ENOUGH_COMMANDS = 64;

  /** Batches linger if they average fewer commands than this. */
  static final int SMALL_BATCH = 12;

  /** The fewest batches that linger. With fewer, the saving would not justify the delay. */
  private static final int MIN_LINGERING = 3;

  private static final Duration MAX_WAIT = Duration.ofMillis(3);

  private final Iterations iterations;
  private final int loop;
  private final LongSupplier nanoClock;
  private final BiFunction<NodeId, List<Command>, CommandBatch> batchOf;

  /** The waiting commands for each node. */
  private Map<NodeId, Batcher<Command>> open = new LinkedHashMap<>();

  private int batches;
  private int commands;
  private boolean isScheduled;
  private boolean waits;
  private boolean lingers;
  private long sentNanos;

  /** The batches of the last round that have no reply yet. */
  private final List<CommandBatch> awaited = new ArrayList<>();

  CommandOutbox(
      Iterations iterations,
      int loop,
      LongSupplier nanoClock,
      BiFunction<NodeId, List<Command>, CommandBatch> batchOf) {
    this.batchOf = batchOf;
    this.iterations = iterations;
    this.loop = loop;
    this.nanoClock = nanoClock;
  }

  void add(NodeId to, Command command) {
    Batcher<Command> batcher =
        open.computeIfAbsent(
            to, _ -> new Batcher<>(CommandBatch.LIMITS, Command::mayShareBatchWith));
    batches += batcher.add(command, 1, command.bytes().length) ? 1 : 0;
    commands++;
    schedule();
  }

  private void schedule() {
    if (!isScheduled) {
      isScheduled = true;
      iterations.beforeCommit(this::iterationEnds);
    }
  }

  private void iterationEnds() {
    isScheduled = false;
    if (open.isEmpty()) {
      return;
    }
    if (commands >= ENOUGH_COMMANDS || (awaited.isEmpty() && !(lingers && areSmall()))) {
      send();
    } else if (!waits) {
      waits = true;
      sendWithin(MAX_WAIT);
    }
  }

  private boolean areSmall() {
    return commands < SMALL_BATCH * batches;
  }

  private void sendWithin(Duration delay) {
    Map<NodeId, Batcher<Command>> waiting = open;
    iterations.later(delay, () -> endWait(waiting));
  }

  @SuppressWarnings("ReferenceEquality") // each round of batches has its own map
  private void endWait(Map<NodeId, Batcher<Command>> waiting) {
    if (open == waiting) {
      send();
    }
  }

  /**
   * Sends all waiting commands. The state is reset first, because a batch that fails at once may
   * add further commands.
   */
  private void send() {
    List<CommandBatch> leaving = new ArrayList<>(batches);
    open.forEach((node, batcher) -> {
      while (batcher.hasNext()) {
        leaving.add(batchOf.apply(node, batcher.next()));
      }
    });
    awaited.clear();
    for (CommandBatch batch : leaving) {
      if (commands >= MIN_AWAITED && batch.isQuick()) {
        awaited.add(batch);
      }
    }
    open = new LinkedHashMap<>();
    batches = 0;
    commands = 0;
    waits = false;
    lingers = false;
    sentNanos = nanoClock.getAsLong();
    leaving.forEach(batch -> batch.send(() -> replied(batch)));
  }

  /**
   * Stops waiting for a batch at its first reply, so that a slow command delays no other. Replies
   * arrive on the event loop. After a failure on another thread, the timer ends the wait.
   */
  private void replied(CommandBatch batch) {
    if (iterations.currentLoop() == loop && awaited.remove(batch) && awaited.isEmpty() && waits) {
      lingers = batches >= MIN_LINGERING && areSmall();
      if (lingers) {
        sendWithin(Duration.ofNanos((nanoClock.getAsLong() - sentNanos) / 2));
      } else {
        schedule();
      }
    }
  }
}
