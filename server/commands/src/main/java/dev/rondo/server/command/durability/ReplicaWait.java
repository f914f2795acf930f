package dev.rondo.server.command.durability;

import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Copies;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.session.LastWrite;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One call of WAIT in a cluster: polls the replicas of the client's last write until enough have
 * it, or until the timeout. One copy stands for Redis's master and is not counted. No thread blocks
 * meanwhile.
 */
final class ReplicaWait {
  /** How long one polling round waits for an unresponsive node. */
  private static final long ROUND_MILLIS = 100;

  private static final long FIRST_PAUSE_MILLIS = 1;
  private static final long MAX_PAUSE_MILLIS = 128;

  private final Invocation call;
  private final Timer timer;
  private final InstantSource clock;
  private final long wanted;
  private final long endMillis;
  private final LastWrite write;
  private final List<Key> keys;
  private final @Nullable RowVersion[] versions;

  /** The highest number of copies found for each key: a node that has a version keeps it. */
  private final int[] copies;

  private long pauseMillis = FIRST_PAUSE_MILLIS;

  /**
   * @param wanted how many replicas besides the first
   * @param timeoutMillis how long; 0 for as long as the client is connected
   */
  ReplicaWait(Invocation call, Timer timer, InstantSource clock, long wanted, long timeoutMillis) {
    this.call = call;
    this.timer = timer;
    this.clock = clock;
    this.wanted = wanted;
    this.endMillis = endOf(timeoutMillis, clock);
    this.write = call.session().lastWrite();
    // without a write there is nothing to wait for: every node that answers counts
    boolean nothing = write.keys().isEmpty();
    this.keys = nothing ? List.of(new Key(call.session().database(), new byte[0])) : write.keys();
    this.versions = new RowVersion[keys.size()];
    this.copies = new int[keys.size()];
    if (nothing) {
      versions[0] = RowVersion.EMPTY;
    }
  }

  /** Asks all replicas of all keys once. */
  void ask() {
    long patienceMillis = Math.clamp(endMillis - clock.millis(), 1, ROUND_MILLIS);
    int enough =
        wanted == 0 ? Integer.MAX_VALUE : (int) Math.min(wanted, Integer.MAX_VALUE - 1) + 1;
    // the key with the fewest copies decides; one that fails keeps its count
    AllOf<Done> round =
        new AllOf<>(
            keys.size(),
            Done.DONE,
            Completions.always(() -> asked(Arrays.stream(copies).min().orElseThrow())));
    for (int i = 0; i < keys.size(); i++) {
      int key = i;
      call.keyspace()
          .copies(
              keys.get(i),
              write.level(),
              versions[i],
              enough,
              patienceMillis,
              Completions.map(
                  round,
                  answer -> {
                    note(key, answer);
                    return Done.DONE;
                  }));
    }
  }

  private void asked(int fewestCopies) {
    long replicas = Math.max(0, fewestCopies - 1);
    long leftMillis = endMillis - clock.millis();
    if (replicas >= wanted || leftMillis <= 0) {
      call.reply(out -> out.integer(replicas));
    } else if (isAbandoned(call)) {
      call.session().connection().closeUnanswered();
    } else {
      long pause = Math.min(pauseMillis, leftMillis);
      pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
      timer.after(pause, this::ask);
    }
  }

  /** When a timeout ends that begins now; never for 0. */
  static long endOf(long timeoutMillis, InstantSource clock) {
    long now = clock.millis();
    return timeoutMillis == 0 || timeoutMillis > Long.MAX_VALUE - now
        ? Long.MAX_VALUE
        : now + timeoutMillis;
  }

  /** Whether the client of a call has left, or is being closed. */
  static boolean isAbandoned(Invocation call) {
    return call.session().closing() || call.session().connection().hasHungUp();
  }

  private void note(int key, Copies answer) {
    synchronized (copies) { // guards both arrays while answers arrive
      copies[key] = Math.max(copies[key], answer.count());
      if (answer.count() > 0) {
        versions[key] = answer.version();
      }
    }
  }
}
