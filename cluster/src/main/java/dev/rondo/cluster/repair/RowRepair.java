package dev.rondo.cluster.repair;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.Completion;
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
   */
  record Difference(Key key, RepairAction verdict, long mySettledUpTo, long theirSettledUpTo) {}

  RowRepair(RepairParts parts, NodeId peer, RepairCounts tally) {
    this.parts = parts;
    this.peer = peer;
    this.tally = tally;
  }

  /** Repairs a key and counts the result. */
  void repairRow(Difference different, Runnable done) {
    Consumer<Runnable> repaired =
        next -> {
          tally.repaired();
          next.run();
        };
    switch (different.verdict()) {
      case SAME -> done.run();
      case PULL -> pull(different, done, () -> repaired.accept(done));
      case PUSH -> push(different, done, () -> repaired.accept(done));
      case BOTH -> pull(different, done, () -> push(different, done, () -> repaired.accept(done)));
      case DROP_MINE ->
          RepairService.drop(
              parts.store(),
              different.key(),
              different.theirSettledUpTo(),
              then(done, dropped -> repaired.accept(done)));
      case DROP_THEIRS ->
          parts
              .client()
              .purgeRow(
                  peer,
                  different.key(),
                  different.mySettledUpTo(),
                  then(done, dropped -> repaired.accept(done)));
    }
  }

  @SuppressWarnings("NullAway") // then takes null: the checker ignores type arguments
  private void pull(Difference different, Runnable failed, Runnable done) {
    Completion<@Nullable Entry> read =
        then(
            failed,
            entry -> {
              if (entry == null) {
                done.run(); // it was deleted meanwhile
              } else {
                parts
                    .client()
                    .merge(
                        peer,
                        different.key(),
                        entry,
                        different.mySettledUpTo(),
                        then(failed, changed -> done.run()));
              }
            });
    parts.client().entry(peer, different.key(), read);
  }

  @SuppressWarnings("NullAway") // then takes null: the checker ignores type arguments
  private void push(Difference different, Runnable failed, Runnable done) {
    Completion<@Nullable Entry> read =
        then(
            failed,
            entry -> {
              if (entry == null) {
                done.run(); // it was deleted meanwhile
              } else {
                parts
                    .client()
                    .repairRow(
                        peer,
                        different.key(),
                        entry,
                        different.mySettledUpTo(),
                        then(failed, stored -> done.run()));
              }
            });
    parts.local().stored(different.key(), true, read);
  }

  /** Continues with the result; a failure is counted, and ends the key. */
  private <T extends @Nullable Object> Completion<T> then(Runnable done, Consumer<T> next) {
    return new Completion<>() {
      @Override
      public void success(T value) {
        next.accept(value);
      }

      @Override
      public void failure(Throwable cause) {
        LOG.debug("a key could not be repaired with node {}", peer, cause);
        tally.failed();
        done.run();
      }
    };
  }
}
