package dev.rondo.server.keyspace.blocking;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Serves long polls from nodes that have no replica of a key but a client blocked on it. The answer
 * is a number: {@link #NOTHING} on timeout, otherwise a higher one. A stream exists even without
 * new entries, so the request contains the previous answer, and is answered when the stream's
 * version changes. Thread-safe.
 */
public final class AwaitedKeys implements PutListener {
  /** The answer on timeout; also passed as the previous answer in the first poll. */
  public static final long NOTHING = 0;

  /**
   * The answer when the key has a value of the awaited type. For a stream it means that the stream
   * does not exist.
   */
  private static final long SOMETHING = 1;

  /** Answers about streams are at least this. */
  private static final long FIRST_VERSION = 2;

  /** The maximum number of pending polls. */
  static final int MAX_QUESTIONS = 10_000;

  private final Scheduler scheduler;
  private final Replica replica;

  @GuardedBy("this")
  private final Map<WaitTarget, Set<Question>> questions = new HashMap<>();

  @GuardedBy("this")
  private int open;

  private volatile boolean listening;

  /**
   * @param replica this node's copies
   */
  public AwaitedKeys(Scheduler scheduler, Replica replica) {
    this.scheduler = scheduler;
    this.replica = replica;
  }

  /** One poll; answered by a change, by the present entry, or by the timer. */
  private static final class Question {
    final long seen;
    final Completion<Long> done;
    Scheduler.@Nullable Timer timer;

    Question(long seen, Completion<Long> done) {
      this.seen = seen;
      this.done = done;
    }
  }

  /**
   * Answers as soon as the key holds something, or after a time with {@link #NOTHING}. Fails with
   * OVERLOADED when there are too many polls.
   *
   * @param seen the previous answer, or {@link #NOTHING}
   */
  public void await(WaitTarget waitTarget, long seen, long timeoutMillis, Completion<Long> done) {
    Question question = new Question(seen, done);
    boolean fits;
    synchronized (this) {
      fits = open < MAX_QUESTIONS;
      if (fits) {
        questions.computeIfAbsent(waitTarget, _ -> new HashSet<>()).add(question);
        open++;
        listening = true;
        question.timer =
            scheduler.schedule(timeoutMillis, () -> answer(waitTarget, question, NOTHING));
      }
    }
    if (fits) {
      checkStored(waitTarget, question);
    } else {
      done.failure(
          new ClusterException(ClusterException.Kind.OVERLOADED, "too many keys are awaited"));
    }
  }

  /** Checks for an entry that was written before the poll was registered. */
  private void checkStored(WaitTarget waitTarget, Question question) {
    replica.stored(
        waitTarget.key(),
        false,
        new Completion<>() {
          @Override
          public void success(@Nullable Entry stored) {
            long now = held(waitTarget, replica.visible(stored));
            if (now != question.seen) {
              answer(waitTarget, question, now);
            }
          }

          @Override
          public void failure(Throwable cause) {
            answer(waitTarget, question, NOTHING);
          }
        });
  }

  /** The answer for an entry, which is null if the key is absent. */
  private static long held(WaitTarget waitTarget, @Nullable Entry entry) {
    if (waitTarget.type() == DataType.STREAM) {
      return entry == null
          ? SOMETHING
          : FIRST_VERSION + Integer.toUnsignedLong(entry.version().changes().hashCode());
    }
    return entry != null && entry.type() == waitTarget.type() ? SOMETHING : NOTHING;
  }

  private void answer(WaitTarget waitTarget, Question question, long something) {
    boolean mine;
    synchronized (this) {
      Set<Question> asked = questions.get(waitTarget);
      mine = asked != null && asked.remove(question);
      if (mine && asked != null && asked.isEmpty()) {
        questions.remove(waitTarget);
      }
      open -= mine ? 1 : 0;
      listening = open > 0;
    }
    if (mine) {
      if (question.timer != null) {
        question.timer.cancel();
      }
      question.done.success(something);
    }
  }

  @Override
  public boolean isListening() {
    return listening;
  }

  @Override
  public void put(Key key, Entry entry) {
    if (!listening) {
      return;
    }
    wake(new WaitTarget(key, entry.type()), entry);
    if (entry.type() != DataType.STREAM) {
      wake(new WaitTarget(key, DataType.STREAM), replica.visible(entry));
    }
  }

  private void wake(WaitTarget waitTarget, @Nullable Entry entry) {
    List<Question> asked;
    synchronized (this) {
      asked = new ArrayList<>(questions.getOrDefault(waitTarget, Set.of()));
    }
    asked.forEach(question -> answer(waitTarget, question, held(waitTarget, entry)));
  }

  @Override
  public void removed(Key key) {
    if (listening) {
      wake(new WaitTarget(key, DataType.STREAM), null);
    }
  }

  /** A node that waits for a stream checks it regularly. */
  @Override
  public void flushed() {}

  /** Databases of a cluster are never exchanged. */
  @Override
  public void swapped() {}
}
