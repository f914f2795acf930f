package dev.rondo.cluster.data.flush;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.FlushBarrier;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.FlushMessages.ApplyFlush;
import dev.rondo.cluster.network.transport.FlushMessages.AskFlushState;
import dev.rondo.cluster.network.transport.FlushMessages.DrainForFlush;
import dev.rondo.cluster.network.transport.FlushMessages.EndFlush;
import dev.rondo.cluster.network.transport.FlushMessages.FlushState;
import dev.rondo.cluster.network.transport.FlushMessages.HoldForFlush;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in flushes. From the second step of one until its end, the node <i>holds</i> its
 * clients' requests. If the end does not come, the node is <i>in doubt</i>: it asks the others, and
 * applies each flush that one of them has applied. Thread-safe.
 */
public final class FlushMember {
  private static final Logger LOG = LoggerFactory.getLogger(FlushMember.class);

  /** The longest time for which one flush holds requests. */
  static final long HOLD_MILLIS = 1000;

  /** A coordinator gives up unless all members hold within this time. */
  static final long HOLD_STEP_MILLIS = HOLD_MILLIS / 2;

  /** How long after the last flush its file is cleared. */
  private static final long QUIET_MILLIS = 10_000;

  /** The pause between two checks of a waiting request. */
  private static final long RECHECK_MILLIS = 2;

  /** The name of a flush. */
  record Flush(NodeId coordinator, long number) {}

  private final FlushPeers peers;
  private final Replica local;
  private final Timers timers;
  private final int databases;
  private final FlushFile file;
  private final FlushSweep sweep;
  private final FlushDrain drain;
  private final FlushInquiry inquiry;
  private final FlushBarrier barrier = new Barrier();

  /** The last change of any version that was stored behind the barrier. */
  private final AtomicLong latestStored = new AtomicLong();

  // Changed with this object's lock.

  /** When each hold runs out. */
  @GuardedBy("this")
  private final Map<Flush, Long> holds = new HashMap<>();

  /** How many flushes are being applied. */
  @GuardedBy("this")
  private int applying;

  private volatile boolean isHolding;
  private volatile boolean isInDoubt;

  /** As in {@link FlushState#openSince}. */
  @GuardedBy("this")
  private long openSince;

  /** Whether the doubt is from before this node's start, so that {@link #latestStored} is void. */
  @GuardedBy("this")
  private boolean hasRestarted;

  @GuardedBy("this")
  private long quietNanos;

  /**
   * @param members all nodes of the ring, and those that are joining it
   * @param file remembers an unfinished flush
   */
  public FlushMember(
      ClusterState state,
      Replica local,
      Requests requests,
      Timers timers,
      Supplier<List<NodeId>> members,
      StateFile file,
      FlushDrain drain,
      int databases) {
    this.drain = drain;
    this.peers = new FlushPeers(state, requests, timers, members);
    this.local = local;
    this.timers = timers;
    this.databases = databases;
    this.file = new FlushFile(file, local.store());
    this.sweep = new FlushSweep(local);
    this.inquiry = new FlushInquiry(peers, this::agreesWith);
    this.openSince = this.file.openSince();
    this.quietNanos = timers.nowNanos();
    if (openSince != 0) {
      resume();
    }
  }

  @GuardedBy("this")
  private void resume() {
    hasRestarted = true;
    isInDoubt = true;
    inquiry.restart(HOLD_STEP_MILLIS); // until every hold of that flush has begun
    for (int database = 0; database < databases; database++) {
      long time = local.store().flushedUpTo(database);
      if (time >= openSince) {
        sweep.add(database, time); // the flush's sweep may have been interrupted
      }
    }
    local.flushBarrier(barrier);
  }

  /**
   * Empties databases on all members.
   *
   * @param done fails with UNAVAILABLE if nothing was done, and with TIMEOUT if the members decide
   *     later
   */
  public void flush(List<Integer> flushed, Completion<Done> done) {
    new FlushRun(peers, local, this, flushed, done).start();
  }

  /** The failure of a flush that has done nothing. */
  public static ClusterException unreachable(NodeId node) {
    return ClusterException.unavailable(
        "node %s cannot be reached, and the command has to run on all".formatted(node));
  }

  /** The failure of a flush that some nodes may have applied. */
  public static ClusterException unconfirmed(NodeId node, @Nullable String reason) {
    return ClusterException.timeout(
        "node %s may not have run the command, others have; send it again (%s)"
            .formatted(node, reason));
  }

  // The coordinator's steps.

  /** Registers the messages that this class handles. */
  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table
        .on(DrainForFlush.class, this::reply)
        .on(HoldForFlush.class, this::reply)
        .on(ApplyFlush.class, this::reply)
        .on(EndFlush.class, this::reply)
        .on(AskFlushState.class, this::reply);
  }

  private void reply(NodeId from, Message.Request request, ReplyTo replyTo) {
    answer(
        from,
        request,
        Completions.of(
            replyTo::send,
            _ -> replyTo.send(new WriteMessages.WriteReply(request.id(), Message.Status.FAILED))));
  }

  void answer(NodeId from, Message.Request request, Completion<FlushState> done) {
    Completion<Done> then = Completions.map(done, _ -> state(request.id()));
    Runnable next = () -> then.success(Done.DONE);
    switch (request) {
      case DrainForFlush drained -> drain.awaitCommits(new Flush(from, drained.flush()), next);
      case HoldForFlush hold -> {
        Flush flush = new Flush(from, hold.flush());
        long since = hold(flush);
        drain.awaitWrites(flush, () -> file.open(since, next));
      }
      case ApplyFlush apply -> applyIfHeld(new Flush(from, apply.flush()), apply, then);
      case EndFlush end -> {
        Flush flush = new Flush(from, end.flush());
        end(flush);
        drain.end(flush);
        next.run();
      }
      default -> next.run();
    }
  }

  private synchronized FlushState state(long id) {
    List<Long> times = IntStream.range(0, databases).mapToObj(local.store()::flushedUpTo).toList();
    return new FlushState(id, isHolding, openSince, local.nextHybridTime(), times);
  }

  /** Returns {@link #openSince}. */
  private synchronized long hold(Flush flush) {
    holds.put(flush, timers.deadlineIn(HOLD_MILLIS));
    openSince = openSince == 0 ? local.nextHybridTime() : openSince;
    local.flushBarrier(barrier);
    changed();
    return openSince;
  }

  /** Without its hold, the members may already have concluded that the flush did not happen. */
  private void applyIfHeld(Flush flush, ApplyFlush request, Completion<Done> done) {
    boolean isHeld;
    synchronized (this) {
      isHeld = holds.containsKey(flush);
      applying += isHeld ? 1 : 0;
    }
    if (!isHeld) {
      done.success(Done.DONE); // the flush times in the answer show the refusal
      return;
    }
    Map<Integer, Long> times = new TreeMap<>();
    request.databases().stream()
        .filter(database -> database < databases)
        .forEach(database -> times.put(database, request.time()));
    apply(times, false, done);
  }

  /**
   * @param mayHaveLaterRows whether rows may be later than the flush although none was noticed
   */
  private void apply(Map<Integer, Long> times, boolean mayHaveLaterRows, Completion<Done> done) {
    local
        .merges()
        .flush(
            times,
            database -> {
              long time = times.getOrDefault(database, 0L);
              boolean hasLaterRows = mayHaveLaterRows || latestStored.get() > time;
              if (hasLaterRows) {
                sweep.add(database, time);
              }
              return !hasLaterRows;
            },
            Completions.after(this::applied, done));
  }

  private synchronized void applied() {
    applying--;
    inquiry.restart(0); // a majority has to confirm the new flush times
    changed();
  }

  private synchronized void end(Flush flush) {
    holds.remove(flush);
    changed();
  }

  /** Removes the barrier when nothing is left to do. */
  private synchronized void changed() {
    isHolding = !holds.isEmpty() || applying > 0;
    if (!isHolding && !isInDoubt && sweep.isDone() && openSince != 0) {
      openSince = 0;
      hasRestarted = false;
      latestStored.set(0);
      quietNanos = timers.deadlineIn(QUIET_MILLIS);
      local.flushBarrier(null);
    }
  }

  // An interrupted flush.

  /** Ends holds that have run out, and works on their flushes; called every 10 to 50 ms. */
  public void tick() {
    synchronized (this) {
      long now = timers.nowNanos();
      if (holds.values().removeIf(endNanos -> now - endNanos >= 0)) {
        LOG.warn("a flush was interrupted, so this node asks the others for its outcome");
        inquiry.restart(0);
        isInDoubt = true;
      } else if (isInDoubt && !isHolding && inquiry.isFinal()) {
        isInDoubt = false;
      }
      if (applying == 0) {
        sweep.dropUnapplied();
      }
      changed();
      if (openSince == 0 && now - quietNanos >= 0 && file.openSince() != 0) {
        file.clear();
      }
    }
    if (isInDoubt) {
      inquiry.tick();
    }
    sweep.tick();
    drain.tick();
  }

  /** Compares with another member's flushes, and begins to apply those that this node lacks. */
  private boolean agreesWith(FlushState other) {
    Map<Integer, Long> missed = new TreeMap<>();
    boolean isAhead = false;
    boolean mayHaveLaterRows;
    synchronized (this) {
      if (applying > 0) {
        return false;
      }
      FlushState own = state(0);
      for (int database = 0; database < databases; database++) {
        isAhead |= other.lacks(database, own.flushTime(database));
        if (own.lacks(database, other.flushTime(database))) {
          missed.put(database, other.flushTime(database));
        }
      }
      if (missed.isEmpty()) {
        return !isAhead;
      }
      mayHaveLaterRows = hasRestarted;
      applying++;
      changed();
    }
    apply(
        missed,
        mayHaveLaterRows,
        Completions.of(
            _ -> LOG.info("finished the flush of the databases {}", missed.keySet()),
            cause -> LOG.warn("a flush cannot be finished yet; retrying", cause)));
    return false;
  }

  private final class Barrier implements FlushBarrier {
    @Override
    public void pass(List<Key> keys, Level level, long deadlineNanos, Completion<Done> done) {
      boolean mayPass =
          !isHolding
              && (keys.isEmpty()
                  ? sweep.isDone() && isConfirmed(0, level)
                  : keys.stream().allMatch(key -> isConfirmed(key.slot(), level)));
      if (mayPass) {
        sweep.drop(keys, done);
      } else if (timers.deadlineIn(RECHECK_MILLIS) - deadlineNanos < 0) {
        timers.later(RECHECK_MILLIS, () -> pass(keys, level, deadlineNanos, done));
      } else {
        done.failure(ClusterException.unavailable("a flush is in progress"));
      }
    }

    /** Like a row, a flush must be on a majority before a reply at that level is based on it. */
    private boolean isConfirmed(int slot, Level level) {
      ClusterState state = peers.state();
      List<NodeId> replicas = state.replicas(slot);
      return !isInDoubt
          || !state.isLeased(level, replicas)
          || !state.hasMajority(replicas)
          || inquiry.isConfirmedBy(replicas);
    }

    @Override
    public boolean stopsWrites() {
      return isHolding;
    }

    @Override
    public void stores(Entry version) {
      latestStored.accumulateAndGet(version.version().lastChange(), Math::max);
    }
  }
}
