package dev.rondo.server.edge.net;

import dev.rondo.server.command.dispatch.Batching;
import dev.rondo.server.command.dispatch.CheckedCommand;
import dev.rondo.storage.key.Key;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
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

  private static final int MAX_BATCH = 64;

  /** A command that has been dispatched and is not answered yet. */
  public static final class InFlightCommand {
    final int lane;
    private final boolean writes;
    private final @Nullable Key key;
    private final boolean followsWrites;
    private long number;
    private @Nullable CheckedCommand queued;
    private boolean runsAlone;
    private boolean isAnswered;

    /**
     * @param key the key of a single-key command; null for others
     * @param followsWrites whether the command also waits for the earlier writes of other lanes
     */
    InFlightCommand(int lane, boolean writes, @Nullable Key key, boolean followsWrites) {
      this.lane = lane;
      this.writes = writes;
      this.key = key;
      this.followsWrites = followsWrites;
    }

    /**
     * Whether this is a single-key write. The coordinator keeps the order of such writes, so those
     * of different keys may overlap.
     */
    private boolean isSingleWrite() {
      return writes && key != null;
    }

    /**
     * Whether two commands may share a batch. Single-key commands may only if they have the same
     * key, because the batch is then a single write.
     */
    boolean mayShareBatchWith(InFlightCommand other) {
      return lane == other.lane && Objects.equals(key, other.key);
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
    boolean runsSingleWrites;
    int lastLength = 1;

    /** The highest number of an answered command. */
    long lastAnswered = -1;

    /** The running commands that wait for a retry, by number; null unless one was refused. */
    @Nullable NavigableMap<Long, Consumer<Boolean>> refused;

    /** The limit of the next batch. It is low after a batch has ended early, and then doubles. */
    int maxLength = MAX_BATCH;

    /** Since when the head of the queue has been waiting for the running commands. */
    long sinceNanos;
  }

  private final Batching batching;
  private final LongSupplier nanoClock;
  private final Runnable whenReady;
  private final IntObjectMap<Lane> lanes = new IntObjectHashMap<>();

  /** The keys of the single-key writes that are running. */
  private final Set<Key> writtenKeys = new HashSet<>();

  // All commands, and the writes, in the client's order. Each queue begins with an unanswered one.
  private final Deque<InFlightCommand> all = new ArrayDeque<>(0);
  private final Deque<InFlightCommand> writes = new ArrayDeque<>(0);

  /** The heads of queues whose wait has ended. */
  private final NavigableSet<InFlightCommand> ready =
      new TreeSet<>(Comparator.comparingLong(inFlight -> inFlight.number));

  private long added;
  private int queuedCount;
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
    return lanes.isEmpty();
  }

  int queuedCount() {
    return queuedCount;
  }

  /** Whether a lane may be used now. The lane of all slots excludes the lanes of single slots. */
  boolean mayEnter(int lane) {
    return lanes.isEmpty() || (lane == ALL_SLOTS) == lanes.containsKey(ALL_SLOTS);
  }

  /** Whether the client's next command need not be queued. */
  boolean mayStart(InFlightCommand next) {
    Lane lane = lanes.get(next.lane);
    return (lane == null || (lane.queue.isEmpty() && hasRoom(lane, next)))
        && hasNoWritesToFollow(next);
  }

  private boolean hasRoom(Lane lane, InFlightCommand next) {
    return lane.running == 0
        || (lane.runsSingleWrites
            && lane.refused == null
            && next.isSingleWrite()
            && !writtenKeys.contains(next.key));
  }

  private boolean hasNoWritesToFollow(InFlightCommand next) {
    return !next.followsWrites || writes.isEmpty() || writes.peek() == next;
  }

  /** Adds a command that has started. */
  void addRunning(InFlightCommand inFlight) {
    run(add(inFlight), inFlight, 1);
  }

  /** Adds a command that waits, at least for the next {@link #startQueued}. */
  void addQueued(InFlightCommand inFlight, CheckedCommand command) {
    Lane lane = add(inFlight);
    if (lane.queue.isEmpty()) {
      lane.sinceNanos = nanoClock.getAsLong();
    }
    inFlight.queued = command;
    lane.queue.add(inFlight);
    queuedCount++;
    wake(lane);
  }

  private Lane add(InFlightCommand inFlight) {
    inFlight.number = added++;
    all.add(inFlight);
    if (inFlight.writes) {
      writes.add(inFlight);
    }
    Lane lane = lanes.get(inFlight.lane);
    if (lane == null) {
      lane = new Lane();
      lanes.put(inFlight.lane, lane);
    }
    return lane;
  }

  private void run(Lane lane, InFlightCommand first, int length) {
    lane.running += length;
    lane.lastLength = length;
    lane.runsSingleWrites = length == 1 && first.isSingleWrite();
    if (lane.runsSingleWrites) {
      writtenKeys.add(first.key);
    }
  }

  /** Removes a command that has been answered. */
  void end(InFlightCommand inFlight) {
    inFlight.isAnswered = true;
    inFlight.queued = null;
    dropAnswered(all);
    dropAnswered(writes);
    Lane lane = laneOf(inFlight);
    if (lane.runsSingleWrites) {
      writtenKeys.remove(inFlight.key);
    }
    if (--lane.running == 0 && lane.queue.isEmpty()) {
      lanes.remove(inFlight.lane);
    }
    lane.lastAnswered = Math.max(lane.lastAnswered, inFlight.number);
    retryOldest(lane);
    if (queuedCount > 0) {
      wake(lane);
      if (!writes.isEmpty()) {
        wake(laneOf(writes.element()));
      }
    }
  }

  /**
   * Decides when a refused command is retried. Its coordinator no longer keeps later writes behind
   * it. So it is retried only when the other running commands of its lane are answered or refused,
   * and not at all if a later one was answered.
   */
  void beforeRetry(InFlightCommand inFlight, Consumer<Boolean> mayRetry) {
    Lane lane = laneOf(inFlight);
    if (lane.refused == null) {
      lane.refused = new TreeMap<>();
    }
    lane.refused.put(inFlight.number, mayRetry);
    if (!lane.queue.isEmpty()) {
      ready.remove(lane.queue.element()); // the gate may have held it back
    }
    retryOldest(lane);
  }

  private static void retryOldest(Lane lane) {
    if (lane.running == 0) {
      lane.refused = null;
    } else if (lane.refused != null && lane.refused.size() == lane.running) {
      Map.Entry<Long, Consumer<Boolean>> oldest =
          Objects.requireNonNull(lane.refused.pollFirstEntry());
      oldest.getValue().accept(oldest.getKey() > lane.lastAnswered);
    }
  }

  private static void dropAnswered(Deque<InFlightCommand> commands) {
    while (!commands.isEmpty() && commands.element().isAnswered) {
      commands.remove();
    }
  }

  private Lane laneOf(InFlightCommand inFlight) {
    return Objects.requireNonNull(lanes.get(inFlight.lane));
  }

  private void wake(Lane lane) {
    InFlightCommand head = lane.queue.peek();
    if (head != null && hasRoom(lane, head) && hasNoWritesToFollow(head)) {
      ready.add(head);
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
        startBatch(laneOf(Objects.requireNonNull(ready.pollFirst())));
      }
    } finally {
      isStarting = false;
    }
  }

  private void startBatch(Lane lane) {
    CheckedCommand head = lane.queue.element().command();
    if (head.target().isOverdue()) {
      queuedCount--;
      run(lane, lane.queue.remove(), 1);
      head.dispatcher().shed(head);
      return;
    }
    List<CheckedCommand> candidates = candidates(lane);
    long nowNanos = nanoClock.getAsLong();
    int length =
        candidates.size() == 1
            ? 1
            : batching.length(candidates, (nowNanos - lane.sinceNanos) / lane.lastLength);
    Deque<InFlightCommand> batch = new ArrayDeque<>(length);
    while (batch.size() < length) {
      batch.add(lane.queue.remove());
    }
    queuedCount -= length;
    lane.sinceNanos = nowNanos;
    run(lane, batch.element(), length);
    wake(lane);
    lane.maxLength = Math.min(MAX_BATCH, Math.max(lane.maxLength, 2 * length));
    batching.run(candidates.subList(0, length), ran -> requeue(lane, batch, ran));
  }

  private List<CheckedCommand> candidates(Lane lane) {
    InFlightCommand first = lane.queue.element();
    int limit = lane.running > 0 || first.runsAlone ? 1 : lane.maxLength;
    List<CheckedCommand> candidates = new ArrayList<>();
    long otherWrite = -1;
    for (InFlightCommand next : lane.queue) {
      if (candidates.size() == limit || !first.mayShareBatchWith(next)) {
        break;
      }
      if (next.followsWrites) {
        otherWrite = otherWrite < 0 ? oldestWriteOutside(first.lane) : otherWrite;
        if (otherWrite < next.number) {
          break;
        }
      }
      candidates.add(next.command());
    }
    return candidates;
  }

  private long oldestWriteOutside(int lane) {
    for (InFlightCommand write : writes) {
      if (write.lane != lane && !write.isAnswered) {
        return write.number;
      }
    }
    return Long.MAX_VALUE;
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
