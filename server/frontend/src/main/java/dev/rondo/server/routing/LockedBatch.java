package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.server.command.dispatch.CheckedCommand;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.storage.Stage;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntConsumer;

/**
 * Consecutive commands of one client on single keys of several leaseholders. It locks all keys, and
 * then runs the commands of different keys at once: see {@link BatchLocks}. Used only on the
 * client's event loop.
 */
final class LockedBatch {
  /** Runs commands on one key at the node that has locked it; see {@link Batching#run}. */
  interface Runner {
    void run(List<CheckedCommand> members, RoutedCall.Locked locked, IntConsumer requeue);
  }

  /** A call that has failed; see {@link RoutedCall.Locked#awaitRetry}. */
  private record Interrupted(OfKey commands, boolean mayHaveRun, Runnable retry, Runnable giveUp) {}

  private final List<CheckedCommand> members;
  private final Runner runner;
  private final ClientConnection connection;

  /** The positions of each key's commands among the members. */
  private final Map<Key, List<Integer>> byKey = new LinkedHashMap<>();

  private final List<OfKey> keys = new ArrayList<>();
  private final List<Interrupted> interrupted = new ArrayList<>(0);
  private int openKeys;
  private boolean mayRestore = true;

  /** The keys that were without their lock for a while, and have been written. */
  private Set<Key> changed = Set.of();

  /** The position of the last command whose effect others may have seen in these keys. */
  private int lastExposed = -1;

  LockedBatch(List<CheckedCommand> members, Runner runner) {
    this.members = members;
    this.runner = runner;
    this.connection = members.getFirst().session().connection();
    for (int i = 0; i < members.size(); i++) {
      byKey
          .computeIfAbsent(Batches.keysOf(members.get(i)).getFirst(), _ -> new ArrayList<>(1))
          .add(i);
    }
  }

  /** Runs the batch; see {@link Batching#run}. */
  void run(IntConsumer requeue) {
    CheckedCommand first = members.getFirst();
    Level level = first.consistency().write();
    members.forEach(member -> member.command().enter(Stage.REPLICAS));
    Objects.requireNonNull(first.dispatcher().keyspace().batchLocks(level))
        .lock(
            List.copyOf(byKey.keySet()),
            level,
            Completions.of(
                lock -> connection.execute(() -> start(lock)),
                _ -> connection.execute(() -> requeue.accept(0))));
  }

  private void start(BatchLocks.Lock lock) {
    openKeys = byKey.size();
    byKey.forEach((key, positions) -> keys.add(new OfKey(lock, key, positions)));
    keys.forEach(OfKey::next);
  }

  /** Restores the lock when only interrupted calls are left. The other keys stay locked. */
  private void restoreIfIdle(BatchLocks.Lock lock) {
    if (interrupted.isEmpty() || interrupted.size() < openKeys) {
      return;
    }
    List<Interrupted> calls = List.copyOf(interrupted);
    interrupted.clear();
    mayRestore = false;
    lock.restore(
        Lists.map(calls, call -> call.commands.key),
        Completions.of(
            written -> connection.execute(() -> retry(lock, calls, written)),
            _ -> connection.execute(() -> calls.forEach(call -> call.giveUp.run()))));
  }

  private void retry(BatchLocks.Lock lock, List<Interrupted> calls, Set<Key> written) {
    changed = written;
    keys.forEach(each -> each.expose(each.answered));
    for (Interrupted call : calls) {
      if (call.mayHaveRun) {
        call.commands.expose(call.commands.started);
      }
    }
    for (Interrupted call : calls) {
      // in a changed key, the guard lets a retry succeed only if it has nothing left to do
      boolean isGuarded = call.mayHaveRun && changed.contains(call.commands.key);
      boolean retries = lock.mayStart() && (isGuarded || call.commands.keepsOrder());
      (retries ? call.retry : call.giveUp).run();
    }
  }

  /** The commands of one key. They are one transaction, unless that fails or ends early. */
  private final class OfKey implements RoutedCall.Locked {
    private final BatchLocks.Lock lock;
    private final Key key;
    private final List<Integer> positions;
    private final List<CheckedCommand> commands;
    private int started;
    private int answered;
    private boolean runsEach;

    OfKey(BatchLocks.Lock lock, Key key, List<Integer> positions) {
      this.lock = lock;
      this.key = key;
      this.positions = positions;
      this.commands =
          Lists.map(positions, i -> members.get(i).replyingTo(counting(members.get(i).target())));
    }

    void next() {
      CheckedCommand first = commands.get(started);
      if (started > 0 && first.target().isCancelled()) {
        started++;
        first.dispatcher().shed(first);
      } else if (!lock.mayStart()) {
        refuse(first, "the batch has taken too long");
      } else if (!keepsOrder()) {
        refuse(first, "the key's leaseholder has changed");
      } else {
        int from = started;
        started = runsEach ? from + 1 : commands.size();
        runner.run(commands.subList(from, started), this, ran -> requeue(from, ran));
      }
    }

    private void refuse(CheckedCommand next, String why) {
      started++;
      next.dispatcher().refuse(next.command(), ClusterException.unavailable(why), next.target());
    }

    /** The first commands of the key may have run. If it has changed, others may know that. */
    void expose(int count) {
      if (count > 0 && changed.contains(key)) {
        lastExposed = Math.max(lastExposed, positions.get(count - 1));
      }
    }

    /**
     * Whether the unanswered commands may take effect now: they follow all that others may have
     * seen, or they read what they would have read at first.
     */
    boolean keepsOrder() {
      return positions.get(answered) > lastExposed
          || !(changed.contains(key)
              || Lists.any(commands.subList(answered, commands.size()), Batches::writes));
    }

    @Override
    public BatchLocks.Place place() {
      return lock.placeOf(key);
    }

    @Override
    public long since() {
      return lock.since();
    }

    @Override
    public void awaitRetry(boolean mayHaveRun, Runnable retry, Runnable giveUp) {
      if (mayRestore) {
        interrupted.add(new Interrupted(this, mayHaveRun, retry, giveUp));
        restoreIfIdle(lock);
      } else {
        giveUp.run();
      }
    }

    private void requeue(int from, int ran) {
      started = from + ran;
      if (ran == 0) {
        runsEach = true;
        next();
      }
    }

    /** The last reply lets the next batch begin, which must find the keys released. */
    private void answer(Runnable delivery) {
      boolean isLast = ++answered == commands.size();
      if (isLast && --openKeys == 0) {
        lock.close();
      }
      delivery.run();
      if (isLast) {
        restoreIfIdle(lock);
      } else if (answered == started) {
        connection.executeLater(this::next);
      }
    }

    /**
     * The target takes no reply in parts, because the keys would stay locked while the client
     * reads.
     */
    private ReplyTarget counting(ReplyTarget client) {
      return new ReplyTarget() {
        @Override
        public void deliver(Reply reply) {
          connection.execute(() -> answer(() -> client.deliver(reply)));
        }

        @Override
        public void deliverFailure(Throwable cause, Reply reply) {
          connection.execute(() -> answer(() -> client.deliverFailure(cause, reply)));
        }

        @Override
        public boolean isCancelled() {
          return client.isCancelled();
        }
      };
    }
  }
}
