package dev.rondo.server.command.scan;

import dev.rondo.cluster.async.Completions;
import dev.rondo.server.command.Invocation;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * One call of RANDOMKEY. Reads some keys from a random position of the ring, wrapping around at its
 * end, and picks one of them. Taking only the first key would favour keys after wide gaps. If all
 * keys of the database are read, all are equally likely.
 */
final class RandomKey {
  private static final int CANDIDATES = 16;

  private final Invocation call;
  private final RandomGenerator random;
  private final long start;

  /** A key that is read again after wrapping around counts once. */
  private final Set<Key> candidates = new LinkedHashSet<>();

  RandomKey(Invocation call, RandomGenerator random) {
    this.call = call;
    this.random = random;
    this.start = ScanChunk.cursorAt(random.nextInt(Slots.COUNT), random.nextInt());
  }

  void start() {
    read(
        start,
        Completions.of(
            next -> {
              if (next == ScanChunk.END) {
                wrapAround();
              } else {
                answer();
              }
            },
            cause -> call.fail(cause)));
  }

  private void wrapAround() {
    read(ScanChunk.END, Completions.of(_ -> answer(), cause -> call.fail(cause)));
  }

  private void read(long cursor, Completion<Long> done) {
    ChunkChain.read(
        call,
        cursor,
        CANDIDATES,
        chunk -> {
          for (ScanChunk.Row row : chunk.rows()) {
            candidates.add(row.key());
          }
          boolean roundTheRing = cursor != start && chunk.nextCursor() >= start;
          return candidates.size() < CANDIDATES && !roundTheRing;
        },
        done);
  }

  private void answer() {
    if (candidates.isEmpty()) {
      call.reply(out -> out.nil());
      return;
    }
    List<Key> keys = new ArrayList<>(candidates);
    byte[] chosen = keys.get(random.nextInt(keys.size())).bytes();
    call.reply(out -> out.bulk(chosen));
  }
}
