package dev.rondo.cluster.repair.antientropy;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repairs the differences between this node and one other. */
final class RowRepair {
  private static final Logger LOG = LoggerFactory.getLogger(RowRepair.class);

  private final RepairParts parts;
  private final NodeId peer;
  private final RepairCounts tally;

  /**
   * A key that differs.
   *
   * @param mySettledUpTo up to which event its slot was settled on this node at the comparison
   * @param theirSettledUpTo the same for the other node
   * @param myLatest the latest event that this node's row had seen; 0 without a row
   */
  record Difference(
      Key key, RepairAction verdict, long mySettledUpTo, long theirSettledUpTo, long myLatest) {}

  RowRepair(RepairParts parts, NodeId peer, RepairCounts tally) {
    this.parts = parts;
    this.peer = peer;
    this.tally = tally;
  }

  /** Repairs a key and counts the result. */
  void repairRow(Difference different, Runnable done) {
    Key key = different.key();
    Completion<Done> counted =
        Completions.of(
            _ -> {
              tally.repaired();
              done.run();
            },
            cause -> {
              LOG.debug("a key could not be repaired with node {}", peer, cause);
              tally.failed();
              done.run();
            });
    long settledUpTo = different.mySettledUpTo();
    switch (different.verdict()) {
      case SAME -> done.run();
      case PULL -> pull(key, settledUpTo, counted);
      case PUSH -> push(key, settledUpTo, counted);
      case BOTH ->
          pull(key, settledUpTo, Completions.then(counted, _ -> push(key, settledUpTo, counted)));
      case DROP_MINE ->
          Purge.dropLeftOver(
              parts.store(), key, different.theirSettledUpTo(), Completions.withoutResult(counted));
      case DISCARD ->
          Purge.discard(
              parts.store(), key, different.myLatest(), Completions.withoutResult(counted));
      case REPLACE ->
          Purge.discard(
              parts.store(),
              key,
              different.myLatest(),
              Completions.then(counted, _ -> pull(key, settledUpTo, counted)));
      case DROP_THEIRS -> parts.client().purgeRow(peer, key, settledUpTo, counted);
    }
  }

  private void pull(Key key, long settledUpTo, Completion<Done> done) {
    RepairClient client = parts.client();
    client.entry(
        peer, key, ifPresent(done, entry -> client.merge(peer, key, entry, settledUpTo, done)));
  }

  private void push(Key key, long settledUpTo, Completion<Done> done) {
    if (parts.sync() instanceof SyncRule.Share share) {
      share.send().accept(key, done);
      return;
    }
    Consumer<Entry> send = entry -> parts.client().repairRow(peer, key, entry, settledUpTo, done);
    parts.local().stored(key, true, ifPresent(done, send));
  }

  private static Completion<@Nullable Entry> ifPresent(
      Completion<Done> done, Consumer<Entry> next) {
    return Completions.<@Nullable Entry>then(
        done,
        entry -> {
          if (entry == null) {
            done.success(Done.DONE); // the row was deleted meanwhile
          } else {
            next.accept(entry);
          }
        });
  }
}
