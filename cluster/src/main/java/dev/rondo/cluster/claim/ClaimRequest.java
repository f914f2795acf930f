package dev.rondo.cluster.claim;

import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Insertion;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** What the node that runs a command over several keys asks of their coordinators. */
sealed interface ClaimRequest {
  Claimant claimant();

  /**
   * One attempt of a command.
   *
   * @param attempt a hybrid time of the command's node
   * @param level at which it writes
   */
  record Claimant(Claims.Kind kind, Claims.Age age, long attempt, Level level) {}

  /** Claims a key, and reads its version. */
  record Acquire(Claimant claimant, Key key, boolean hasOtherKeys) implements ClaimRequest {}

  /**
   * Changes a claimed key and releases it. Without effects it only releases the key.
   *
   * @param version that the key must still have
   * @param isTarget whether another key changes afterwards, so that fallback nodes do not count
   */
  record Write(
      Claimant claimant,
      Key key,
      VectorClock version,
      List<Change.Effect> effects,
      boolean isTarget)
      implements ClaimRequest {
    /** The size of the values that it replaces the key's contents with. */
    long valueBytes() {
      LongAdder bytes = new LongAdder();
      for (Change.Effect effect : effects) {
        if (effect instanceof Change.PutString put) {
          bytes.add(put.value().length);
        } else if (effect instanceof Change.PutCollection put) {
          put.edits().forEachPut((element, value) -> bytes.add(element.length + value.length));
        }
      }
      return bytes.sum();
    }
  }

  /** Claims the target of a move, inserts an element, and releases it. */
  record Insert(Claimant claimant, Key key, Insertion insertion) implements ClaimRequest {}

  /** The command is still running. */
  record Renew(Claimant claimant) implements ClaimRequest {}

  /** The attempt has ended. */
  record Release(Claimant claimant) implements ClaimRequest {}
}
