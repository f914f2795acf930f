package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.bulk.Server;
import dev.rondo.server.redis.client.ServerErrorException;
import dev.rondo.server.tools.migration.KeyComparison.Seen;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Copies and compares single keys between two open servers. Not thread-safe. */
final class KeyCopier {
  private static final byte[] EXISTS = "EXISTS".getBytes(UTF_8);

  private final Server source;
  private final Server target;
  private final LiveMigration.Job job;
  private final Counts counts;
  private final ValueReader reader;
  private final KeyWriter writer;
  private final KeyComparison comparison;

  KeyCopier(Server source, Server target, LiveMigration.Job job, Counts counts) {
    this.source = source;
    this.target = target;
    this.job = job;
    this.counts = counts;
    this.reader = new ValueReader(source);
    this.writer = new KeyWriter(target, job.problems(), job.clock());
    this.comparison =
        new KeyComparison(
            target,
            Math.min(source.info().rdbVersion(), target.info().rdbVersion()),
            ValueReader.reportsExactExpiry(source) && ValueReader.reportsExactExpiry(target));
  }

  Server source() {
    return source;
  }

  Server target() {
    return target;
  }

  /**
   * Copies values and expiries to the target, and deletes keys that the source does not have.
   *
   * @return keys that the target temporarily rejects; {@link #delay} says why
   */
  List<Key> copy(List<Key> keys) throws IOException, InterruptedException {
    long read = reader.read(keys, writer::write);
    List<Key> again = writer.settle();
    counts.copied(keys.size() - again.size());
    counts.read(read);
    job.pace().sent(read);
    return again;
  }

  ServerErrorException delay() {
    return writer.delay();
  }

  /** Those keys that are not the same in both servers, except for known problems. */
  List<Key> differing(List<Key> keys) throws IOException, InterruptedException {
    Map<Key, @Nullable Seen> seen = new HashMap<>();
    long read =
        reader.read(
            keys,
            (key, payload, expireAtMillis) ->
                seen.put(key, comparison.see(payload, expireAtMillis)));
    job.pace().sent(read);
    return comparison.differing(seen).stream()
        .filter(key -> !job.problems().isRefused(key))
        .toList();
  }

  /**
   * Those keys that the source does not have.
   *
   * @param keys all of one database
   */
  List<Key> missing(List<Key> keys) throws IOException {
    List<Key> missing = new ArrayList<>();
    if (!keys.isEmpty()) {
      for (Key key : keys) {
        source.send(key, EXISTS, key.bytes());
      }
      source.flush();
      for (Key key : keys) {
        if (source.read(key).number() == 0) {
          missing.add(key);
        }
      }
    }
    return missing;
  }
}
