package dev.rondo.server.keyspace.expiry;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.server.command.hashes.HashCommands;
import dev.rondo.server.session.ClientPause;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the expired fields of hashes that no client writes. That is an ordinary write of the
 * slot's coordinator, so the replicas get it and {@code hexpired} is published once. Any key may be
 * skipped: the sweeper reports it again. Thread-safe.
 */
public final class ExpiredFields {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiredFields.class);
  private static final int MAX_WAITING = 1 << 16;
  private static final int MAX_WRITES = 16;

  private final Store store;
  private final Keyspace keyspace;
  private final IntPredicate coordinatesSlot;
  private final ClientPause pause;
  private final Queue<Key> waiting = new LinkedBlockingQueue<>(MAX_WAITING);
  private final Semaphore writes = new Semaphore(MAX_WRITES);

  public ExpiredFields(
      Store store, Keyspace keyspace, IntPredicate coordinatesSlot, ClientPause pause) {
    this.store = store;
    this.keyspace = keyspace;
    this.coordinatesSlot = coordinatesSlot;
    this.pause = pause;
  }

  /** A hash has expired fields. */
  public void found(Key key) {
    if (coordinatesSlot.test(key.slot())) {
      waiting.offer(key);
      removeNext();
    }
  }

  private void removeNext() {
    if (pause.mode() != ClientPause.Mode.NONE || !writes.tryAcquire()) {
      return;
    }
    Key key = waiting.poll();
    if (key == null) {
      writes.release();
      return;
    }
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    var _ =
        ended.whenComplete((hasMore, failure) -> {
          writes.release();
          if (failure == null) {
            if (hasMore) {
              waiting.offer(key);
            }
            removeNext();
          } else {
            LOG.debug("the expired fields of a hash stay for now", failure);
          }
        });
    Completion<Boolean> done = Completions.of(ended::complete, ended::completeExceptionally);
    // a thread of the store may wait for the pages of a large hash, and commits afterwards
    store.execute(
        () -> {
          keyspace.updateUnderLease(key, HashCommands::removeExpiredFields, done);
          return true;
        },
        Completions.of(_ -> {}, ended::completeExceptionally));
  }
}
