package dev.rondo.cluster.claim;

import dev.rondo.cluster.forward.FieldReader;
import dev.rondo.cluster.forward.FieldWriter;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Insertion;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/** What the node that runs a command over several keys asks of their coordinators. */
sealed interface ClaimRequest {
  Claimant claimant();

  /** The declaration of a request: its number, and its fields after those of its claimant. */
  record Kind<R extends ClaimRequest>(
      int number, BiConsumer<R, FieldWriter> writer, BiFunction<Claimant, FieldReader, R> reader) {}

  /**
   * One attempt of a command.
   *
   * @param attempt a hybrid time of the command's node
   * @param level at which it writes
   */
  record Claimant(Claims.Kind kind, Claims.Age age, long attempt, Level level) {}

  /** Claims a key, and reads its version. */
  record Acquire(Claimant claimant, Key key, boolean hasOtherKeys) implements ClaimRequest {
    static final Kind<Acquire> KIND =
        new Kind<>(
            1,
            (m, out) -> out.key(m.key).u8(m.hasOtherKeys ? 1 : 0),
            (by, in) -> new Acquire(by, ClaimCodec.key(in), in.varint(1) == 1));
  }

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
    static final Kind<Write> KIND =
        new Kind<>(
            2,
            (m, out) ->
                out.key(m.key)
                    .clock(m.version)
                    .list(m.effects, effect -> ClaimCodec.write(effect, out))
                    .u8(m.isTarget ? 1 : 0),
            (by, in) ->
                new Write(
                    by,
                    ClaimCodec.key(in),
                    in.clock(),
                    in.list(1, Integer.MAX_VALUE, () -> ClaimCodec.effect(in)),
                    in.varint(1) == 1));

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
  record Insert(Claimant claimant, Key key, Insertion insertion) implements ClaimRequest {
    static final Kind<Insert> KIND =
        new Kind<>(
            3,
            (m, out) -> ClaimCodec.write(m.insertion, out.key(m.key)),
            (by, in) -> new Insert(by, ClaimCodec.key(in), ClaimCodec.insertion(in)));
  }

  /** The command is still running. */
  record Renew(Claimant claimant) implements ClaimRequest {
    static final Kind<Renew> KIND = new Kind<>(4, (m, out) -> {}, (by, in) -> new Renew(by));
  }

  /** The attempt has ended. */
  record Release(Claimant claimant) implements ClaimRequest {
    static final Kind<Release> KIND = new Kind<>(5, (m, out) -> {}, (by, in) -> new Release(by));
  }
}
