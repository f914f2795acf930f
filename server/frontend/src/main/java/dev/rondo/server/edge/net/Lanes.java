package dev.rondo.server.edge.net;

import dev.rondo.server.command.dispatch.Batching;
import dev.rondo.server.command.dispatch.CheckedCommand;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered commands of a client on keys. Commands that must take effect in order share a
 * <i>lane</i>. A lane runs one batch at a time, and the commands that arrive meanwhile form the
 * next one. Used only on the connection's event loop.
 */
public final class Lanes {
  /** The lane of the commands that are ordered with all others. Other lanes are slots. */
  static final int ALL_SLOTS = -1;

  static final int MAX_BATCH = 256;

  /** A command that has been dispatched and is not answered yet. */
  public static final class InFlightCommand {
    final int lane;
    final boolean writes;
    private long number;
    private @Nullable CheckedCommand queued;
    private boolean runsAlone;
    private boolean isAnswered;

    InFlightCommand(int lane, boolean writes) {
      this.lane = lane;
      this.writes = writes;
    }

    private CheckedCommand command() {
      return Objects.requireNonNull(queued);
    }
  }

  /** Holds back queued commands for reasons other than their order. */
  public interface Gate {
    /**
     * Whether a command may start.
     *
     * @param isOldest whether all earlier commands are answered
     */
    boolean admits(CheckedCommand command, boolean isOldest);
  }

  private static final class Lane {
    final Deque<InFlightCommand> queue = new ArrayDeque<>(0);
    int running;
    int lastLength = 1;

    /** The limit of the next batch. It is low after a batch has ended early, and then doubles. */
    int maxLength = MAX_BATCH;

    /** Since when the head of the queue has been waiting for the running commands. */
    long sinceNanos;

    /** Whether the last batch only read, and was not answered at once. */
    boolean hasWaitedForReads;
  }

  private final Batching batching;
  private final LongSupplier nanoClock;
  private final Runnable whenReady;
  private final Lane ofAllSlots = new Lane();
  private final IntObjectMap<Lane> ofSlots = new IntObjectHashMap<>(1);

  /** All commands in the client's order. It begins with an unanswered one. */
  private final Deque<InFlightCommand> all = new ArrayDeque<>(0);

  /** The heads of queues whose wait has ended. */
  private final NavigableSet<InFlightCommand> ready =
      new TreeSet<>(Comparator.comparingLong(inFlight -> inFlight.number));

  private long added;
  private int queuedCount;
  private int writes;
  private int reads;
  private boolean isStarting;

  /**
   * @param whenReady must call {@link #startQueued}, as the caller of {@link #end} does
   */
  Lanes(Batching batching, LongSupplier nanoClock, Runnable whenReady) {
    this.batching = batching;
    this.nanoClock = nanoClock;
    this.whenReady = whenReady;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  int queuedCount() {
    return queuedCount;
  }

  /** Whether all unanswered commands write, or none does. */
  boolean allWrite(boolean isWrite) {
    return (isWrite ? reads : writes) == 0;
  }

  /** Whether a lane may be used now. The lane of all slots excludes the lanes of single slots. */
  boolean mayEnter(int lane) {
    return lane == ALL_SLOTS ? ofSlots.isEmpty() : isIdle(ALL_SLOTS);
  }

  /** Whether the next command of a lane need not be queued. */
  boolean isIdle(int lane) {
    return lane == ALL_SLOTS ? isIdle(ofAllSlots) : !ofSlots.containsKey(lane);
  }

  private static boolean isIdle(Lane lane) {
    return lane.running == 0 && lane.queue.isEmpty();
  }

  /** Adds a command that has started. */
  void addRunning(InFlightCommand inFlight) {
    Lane lane = add(inFlight);
    lane.running++;
    lane.lastLength = 1;
    lane.hasWaitedForReads = !inFlight.writes;
  }

  /** Adds a command that waits, at least for the next {@link #startQueued}. */
  void addQueued(InFlightCommand inFlight, CheckedCommand command) {
    Lane lane = add(inFlight);
    inFlight.queued = command;
    lane.queue.add(inFlight);
    queuedCount++;
    if (lane.queue.size() == 1) {
      lane.sinceNanos = nanoClock.getAsLong();
      wake(lane);
    }
  }

  private Lane add(InFlightCommand inFlight) {
    inFlight.number = added++;
    all.add(inFlight);
    count(inFlight, 1);
    if (inFlight.lane != ALL_SLOTS && !ofSlots.containsKey(inFlight.lane)) {
      ofSlots.put(inFlight.lane, new Lane());
    }
    return laneOf(inFlight);
  }

  private void count(InFlightCommand inFlight, int change) {
    writes += inFlight.writes ? change : 0;
    reads += inFlight.writes ? 0 : change;
  }

  /** Removes a command that has been answered. */
  void end(InFlightCommand inFlight) {
    inFlight.isAnswered = true;
    inFlight.queued = null;
    count(inFlight, -1);
    while (!all.isEmpty() && all.element().isAnswered) {
      all.remove();
    }
    Lane lane = laneOf(inFlight);
    lane.running--;
    if (!isIdle(lane)) {
      wake(lane);
    } else if (inFlight.lane == ALL_SLOTS) {
      lane.hasWaitedForReads = false;
    } else {
      ofSlots.remove(inFlight.lane);
    }
  }

  private Lane laneOf(InFlightCommand inFlight) {
    return inFlight.lane == ALL_SLOTS
        ? ofAllSlots
        : Objects.requireNonNull(ofSlots.get(inFlight.lane));
  }

  private void wake(Lane lane) {
    if (lane.running == 0 && !lane.queue.isEmpty()) {
      ready.add(lane.queue.element());
    }
  }

  /** Starts the commands whose wait has ended, the oldest first. */
  void startQueued(Gate gate) {
    if (isStarting || ready.isEmpty()) {
      return; // a command that is answered at once must not deepen the stack
    }
    isStarting = true;
    try {
      while (!ready.isEmpty()
          && gate.admits(ready.first().command(), ready.first() == all.peek())) {
        startBatch(laneOf(Objects.requireNonNull(ready.pollFirst())), gate);
      }
    } finally {
      isStarting = false;
    }
  }

  private void startBatch(Lane lane, Gate gate) {
    InFlightCommand first = lane.queue.element();
    CheckedCommand head = first.command();
    if (head.target().isCancelled() || head.target().isOverdue()) {
      queuedCount--;
      lane.queue.remove();
      lane.running = 1;
      head.dispatcher().shed(head);
      return;
    }
    // a read that is answered at once gains nothing from a batch
    boolean isAlone =
        first.runsAlone
            || lane.queue.size() == 1
            || (!lane.hasWaitedForReads && batching.isPrompt(head.command(), head.session()));
    List<CheckedCommand> members = isAlone ? List.of(head) : nextBatch(lane, gate);
    Deque<InFlightCommand> batch = new ArrayDeque<>(members.size());
    boolean onlyReads = true;
    while (batch.size() < members.size()) {
      batch.add(lane.queue.remove());
      onlyReads &= !batch.getLast().writes;
    }
    queuedCount -= members.size();
    lane.running = members.size();
    lane.lastLength = members.size();
    lane.maxLength = Math.min(MAX_BATCH, Math.max(lane.maxLength, 2 * members.size()));
    batching.run(members, ran -> requeue(lane, batch, ran));
    lane.hasWaitedForReads = onlyReads && lane.running > 0;
    if (lane.running > 0 && !lane.queue.isEmpty()) {
      lane.sinceNanos = nanoClock.getAsLong();
    }
  }

  private List<CheckedCommand> nextBatch(Lane lane, Gate gate) {
    List<CheckedCommand> candidates = new ArrayList<>(Math.min(lane.queue.size(), lane.maxLength));
    for (InFlightCommand next : lane.queue) {
      if (candidates.size() == lane.maxLength
          || (!candidates.isEmpty() && !gate.admits(next.command(), true))) {
        break;
      }
      candidates.add(next.command());
    }
    long nanosEach = (nanoClock.getAsLong() - lane.sinceNanos) / lane.lastLength;
    return candidates.subList(0, batching.length(candidates, nanosEach));
  }

  /**
   * Returns the commands of a batch to the queue, except for the first {@code ran}, which have run.
   */
  private void requeue(Lane lane, Deque<InFlightCommand> batch, int ran) {
    if (ran == 0) {
      batch.forEach(inFlight -> inFlight.runsAlone = true);
    } else {
      lane.lastLength = ran;
      lane.maxLength = Math.min(MAX_BATCH, 2 * ran);
    }
    for (int i = 0; i < ran; i++) {
      batch.remove();
    }
    lane.running -= batch.size();
    queuedCount += batch.size();
    batch.descendingIterator().forEachRemaining(lane.queue::addFirst);
    wake(lane);
    whenReady.run();
  }
}
