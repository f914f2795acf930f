package dev.rondo.server.keyspace.blocking;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.dispatch.Blocking;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.FailureKind;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.waiting.Waiting;
import dev.rondo.server.keyspace.blocking.BlockedClient.End;
import dev.rondo.server.keyspace.blocking.BlockedClient.State;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.Session;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The clients of this node that wait in a blocking command, in a queue for each key.
 *
 * <p>A client joins its queues before its first attempt, so it misses no change. A command that
 * consumes nothing, such as XREAD, has its own queue and never waits behind another client. After a
 * change the first client of a queue tries. Once it is served, the next one tries, until one finds
 * nothing. A client that finds nothing keeps its position. During an attempt nothing else ends the
 * wait; a timeout counts only if the attempt finds nothing.
 *
 * <p>Thread-safe: all state is under one lock, which is not held during attempts and replies.
 */
public final class BlockedClients implements Blocking, PutListener {

  private static final long NANOS_PER_MILLI = 1_000_000;

  /** Deleting a key of this type unblocks its clients. */
  private static final DataType LOSABLE = DataType.STREAM;

  /** How often clients of such a key check it, because an expired key causes no notification. */
  private static final long LOOK_FOR_LOSS_MILLIS = 1000;

  private final Scheduler scheduler;
  private final LongSupplier nanoClock;
  private final long repeatMillis;
  private volatile Consumer<WaitTarget> whenAwaited = _ -> {};

  @GuardedBy("this")
  private final Map<WaitTarget, ClientQueues> queues = new HashMap<>();

  @GuardedBy("this")
  private final Map<Long, BlockedClient> bySession = new HashMap<>();

  private volatile boolean listening;

  @GuardedBy("this")
  private int blocked;

  /**
   * @param repeatMillis how often the first client of a queue tries without a notification; 0 for
   *     never, where every change causes one
   */
  public BlockedClients(Scheduler scheduler, LongSupplier nanoClock, long repeatMillis) {
    this.scheduler = scheduler;
    this.nanoClock = nanoClock;
    this.repeatMillis = repeatMillis;
  }

  /**
   * Sets the listener that is called when a client starts waiting for a target. Use {@link
   * #isAwaited} to detect the end of the wait.
   */
  public void whenAwaited(Consumer<WaitTarget> listener) {
    whenAwaited = listener;
  }

  /** The number of waiting clients. */
  public synchronized int count() {
    return blocked;
  }

  /**
   * The number of keys that they wait for; a key that is waited for with two types counts twice.
   */
  public synchronized int keyCount() {
    return queues.size();
  }

  /** Whether a client waits for a target. */
  public synchronized boolean isAwaited(WaitTarget waitTarget) {
    return queues.containsKey(waitTarget);
  }

  // From a command to its reply.

  @Override
  public void run(
      Dispatcher dispatcher,
      Command command,
      Waiting waiting,
      Session session,
      Consistency consistency,
      ReplyTarget target) {
    BlockingCall call =
        new BlockingCall(dispatcher, command, waiting, session, consistency, target);
    BlockedClient client = new BlockedClient(call, nanoClock.getAsLong());
    ClientConnection connection = session.connection();
    if (!connection.keep(client.sizeBytes)) {
      call.fail(
          CommandException.refusal(connection.memory().refusalOfState("more blocked clients")));
      return;
    }
    boolean triesNow;
    synchronized (this) {
      triesNow = join(client);
    }
    if (triesNow) {
      attempt(client);
    }
  }

  /** Adds a client to its queues, and returns whether it tries now. */
  @GuardedBy("this")
  private boolean join(BlockedClient client) {
    boolean behind = false;
    for (WaitTarget waitTarget : client.waitTargets) {
      ClientQueue queue = queues.computeIfAbsent(waitTarget, _ -> new ClientQueues()).of(client);
      behind |= queue.isBeingServed();
      queue.join(client);
      client.queues.add(queue);
    }
    if (behind) {
      client.queues.forEach(queue -> queue.joinAsNew(client));
    } else {
      client.state = State.TRYING;
    }
    bySession.put(client.call.session().id(), client);

    listening = true;
    return !behind;
  }

  private void attempt(BlockedClient client) {
    client.call.attempt(
        new ReplyTarget() {
          @Override
          public void deliver(Reply reply) {
            answered(client, reply);
          }

          @Override
          public void deliverFailure(Throwable cause, Reply reply) {
            if (endsTheWait(client, cause)) {
              answered(client, reply);
            } else {
              foundNothing(client);
            }
          }

          @Override
          public void deliverNothing(Reply reply) {
            foundNothing(client);
          }
        });
  }

  /**
   * Whether a failure is returned to the client. A client that is already blocked keeps waiting if
   * nothing was done, and either the cluster is unavailable or one of its keys has another type.
   */
  private synchronized boolean endsTheWait(BlockedClient client, Throwable cause) {
    FailureKind kind = FailureKind.of(cause);
    boolean noNews =
        client.repeating && !client.call.triesAfterTypeChange() && kind == FailureKind.WRONG_TYPE;
    return !client.blocked
        || WriteOutcome.of(cause) == WriteOutcome.UNKNOWN
        || !(kind == FailureKind.UNAVAILABLE || noNews);
  }

  private void answered(BlockedClient client, Reply reply) {
    List<BlockedClient> next = new ArrayList<>();
    synchronized (this) {
      leave(client, next);
    }
    client.call.answer(reply);
    attemptLater(next);
  }

  private void foundNothing(BlockedClient client) {
    List<BlockedClient> next = new ArrayList<>();
    End end;
    boolean begins;
    synchronized (this) {
      begins = !client.blocked;
      if (begins) {
        begin(client);
      }
      end = client.end != null ? client.end : isGone(client) ? End.GONE : null;
      if (end != null) {
        leave(client, next);
      } else if (client.again) {
        client.again = false;
        client.woken = true;
        client.repeating = false;
        next.add(client);
      } else {
        client.state = State.WAITING;
        client.woken = false;
        client.repeating = false;
        startNewClients(client, next);
      }
    }
    if (end != null) {
      finish(client, end);
    } else if (begins) {
      client.waitTargets.forEach(whenAwaited);
    }
    attemptLater(next);
  }

  @GuardedBy("this")
  private void begin(BlockedClient client) {
    long timeoutMillis = client.call.timeoutMillis();
    client.blocked = true;
    client.timeoutNanos =
        timeoutMillis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    blocked++;
    client.call.session().blocked(true);
    arm(client);
  }

  /**
   * To be called after the session was flagged as blocked, because a disconnecting client checks
   * that.
   */
  private static boolean isGone(BlockedClient client) {
    Session session = client.call.session();
    return session.closing() || session.connection().hasHungUp();
  }

  @GuardedBy("this")
  private void leave(BlockedClient client, List<BlockedClient> next) {
    boolean wakesNext = client.woken || client.repeating || client.again;
    client.state = State.DONE;
    for (WaitTarget waitTarget : client.waitTargets) {
      queues.computeIfPresent(
          waitTarget,
          (_, ofPlace) -> {
            ofPlace.leave(client);
            return ofPlace.isEmpty() ? null : ofPlace;
          });
    }
    bySession.remove(client.call.session().id(), client);
    boolean _ = client.call.session().connection().keep(-client.sizeBytes);
    listening = !queues.isEmpty();
    if (client.blocked) {
      blocked--;
      client.call.session().blocked(false);
    }
    if (client.timer != null) {
      client.timer.cancel();
    }
    if (wakesNext) {
      client.queues.forEach(queue -> wakeFirst(queue, next));
    }
  }

  private static void finish(BlockedClient client, End end) {
    switch (end) {
      case TIMEOUT -> client.call.answerNothing();
      case UNBLOCKED -> client.call.answerUnblocked();
      case GONE -> client.call.session().connection().closeUnanswered();
    }
  }

  // What causes an attempt.

  @Override
  public boolean isListening() {
    return listening;
  }

  @Override
  public void put(Key key, Entry entry) {
    if (listening) {
      wake(new WaitTarget(key, entry.type()));
      if (entry.type() != LOSABLE) {
        removed(key);
      }
    }
  }

  @Override
  public void removed(Key key) {
    if (listening) {
      List<BlockedClient> next = new ArrayList<>();
      synchronized (this) {
        ClientQueues ofPlace = queues.get(new WaitTarget(key, LOSABLE));
        if (ofPlace != null) {
          wakeForLoss(ofPlace.all(), next);
        }
      }
      attemptLater(next);
    }
  }

  @Override
  public void flushed() {
    if (listening) {
      List<BlockedClient> next = new ArrayList<>();
      synchronized (this) {
        queues.values().forEach(ofPlace -> wakeForLoss(ofPlace.all(), next));
      }
      attemptLater(next);
    }
  }

  @Override
  public void swapped() {
    if (listening) {
      List<BlockedClient> next = new ArrayList<>();
      synchronized (this) {
        queues.values().forEach(ofPlace -> wakeFirsts(ofPlace.all(), next));
      }
      attemptLater(next);
    }
  }

  /** Lets the first client of each queue try, because the key may hold something. */
  public void wake(WaitTarget waitTarget) {
    List<BlockedClient> next = new ArrayList<>(1);
    synchronized (this) {
      ClientQueues ofPlace = queues.get(waitTarget);
      if (ofPlace != null) {
        wakeFirsts(ofPlace.all(), next);
      }
    }
    attemptLater(next);
  }

  private static void wakeForLoss(Collection<ClientQueue> some, List<BlockedClient> next) {
    for (ClientQueue queue : some) {
      BlockedClient first = queue.first();
      if (first != null && first.call.triesAfterTypeChange()) {
        wakeFirst(queue, next);
      }
    }
  }

  private static void wakeFirsts(Collection<ClientQueue> some, List<BlockedClient> next) {
    some.forEach(queue -> wakeFirst(queue, next));
  }

  private static void wakeFirst(ClientQueue queue, List<BlockedClient> next) {
    BlockedClient first = queue.first();
    if (first == null) {
      return;
    }
    if (first.state == State.TRYING) {
      first.again = true;
    } else {
      first.state = State.TRYING;
      first.woken = true;
      next.add(first);
    }
  }

  private void startNewClients(BlockedClient after, List<BlockedClient> next) {
    for (ClientQueue queue : after.queues) {
      for (BlockedClient newClient : queue.takeNewClients()) {
        newClient.state = State.TRYING;
        next.add(newClient);
      }
    }
  }

  /** Never at once, because this thread may be running another client's command. */
  private void attemptLater(List<BlockedClient> clients) {
    for (BlockedClient client : clients) {
      client
          .call
          .session()
          .connection()
          .executeLater(() -> {
            if (isGone(client)) {
              foundNothing(client);
            } else {
              attempt(client);
            }
          });
    }
  }

  // What ends a wait.

  private void arm(BlockedClient client) {
    long leftNanos = Math.max(0, client.leftNanos(nanoClock.getAsLong()));
    long leftMillis =
        leftNanos == Long.MAX_VALUE ? Long.MAX_VALUE : (leftNanos - 1) / NANOS_PER_MILLI + 1;
    long repeat =
        repeatMillis == 0 && client.call.triesAfterTypeChange()
            ? LOOK_FOR_LOSS_MILLIS
            : repeatMillis;
    long delayMillis = repeat == 0 ? leftMillis : Math.min(leftMillis, repeat);
    if (delayMillis != Long.MAX_VALUE) {
      client.timer = scheduler.schedule(delayMillis, () -> timePassed(client));
    }
  }

  private void timePassed(BlockedClient client) {
    List<BlockedClient> next = new ArrayList<>();
    boolean over;
    synchronized (this) {
      if (client.state == State.DONE) {
        return;
      }
      over = client.leftNanos(nanoClock.getAsLong()) <= 0;
      if (!over) {
        repeat(client, next);
        arm(client);
      } else if (client.state == State.WAITING) {
        leave(client, next);
      } else if (client.end == null) {
        client.end = End.TIMEOUT;
      }
      over &= client.state == State.DONE;
    }
    if (over) {
      finish(client, End.TIMEOUT);
    }
    attemptLater(next);
  }

  private void repeat(BlockedClient client, List<BlockedClient> next) {
    boolean isFirst = client.queues.stream().anyMatch(queue -> queue.first() == client);
    if (client.state == State.WAITING && isFirst) {
      client.state = State.TRYING;
      client.repeating = true;
      next.add(client);
    }
  }

  /**
   * Ends the wait of a client: CLIENT UNBLOCK.
   *
   * @param withError whether the client gets an error; otherwise its reply is that of a timeout
   * @return whether the client was waiting
   */
  public boolean unblock(long clientId, boolean withError) {
    return end(clientId, withError ? End.UNBLOCKED : End.TIMEOUT);
  }

  /** To be called when a client has disconnected. */
  public void disconnected(Session session) {
    if (listening) {
      end(session.id(), End.GONE);
    }
  }

  private boolean end(long clientId, End end) {
    List<BlockedClient> next = new ArrayList<>();
    BlockedClient client;
    boolean now;
    synchronized (this) {
      client = bySession.get(clientId);
      if (client == null || (end != End.GONE && (!client.blocked || client.end != null))) {
        return false;
      }
      now = client.state != State.TRYING;
      if (now) {
        leave(client, next);
      } else {
        client.end = end;
      }
    }
    if (now) {
      finish(client, end);
    }
    attemptLater(next);
    return true;
  }
}
