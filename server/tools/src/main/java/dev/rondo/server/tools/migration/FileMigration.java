package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.rdb.DumpFile;
import dev.rondo.server.tools.client.Server;
import dev.rondo.server.tools.migration.Progress.Phase;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies the keys of a dump file, and then compares them. If the target has keys, for example after
 * an interruption, only those that differ are written.
 */
final class FileMigration implements MigrationTask {
  private static final int MAX_KEYS = 1_000;
  private static final long MAX_BYTES = 8 << 20;

  /** Keys and fields that expire while they are compared do not count as different. */
  private static final long EXPIRING_MILLIS = 2_000;

  private final Job job;
  private final DumpFile file;
  private final Counts counts;
  private final RetryPolicy retries;
  private final Map<Key, Item> batch = new LinkedHashMap<>();
  private long batchBytes;

  /** How far into the file any attempt has compared. */
  private long comparedBytes;

  /** A key of the file. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Item(Key key, byte[] payload, long expireAtMillis) {}

  private interface ItemHandler {
    void accept(Item item) throws IOException;
  }

  FileMigration(Job job, DumpFile file) {
    this.job = job;
    this.file = file;
    this.counts = new Counts(job.targetIsEmpty() ? Phase.COPYING : Phase.COMPARING);
    this.retries = counts.watch(job.newRetryPolicy());
  }

  @Override
  public List<Key> run() throws IOException {
    try (KeyWriter writer = new KeyWriter(job, counts)) {
      if (job.targetIsEmpty()) {
        read(Phase.COPYING, item -> write(item, writer), null);
      }
      while (true) {
        try {
          List<Key> different = compareAll(writer);
          counts.begin(Phase.ENDED, 0);
          return different;
        } catch (IOException e) {
          retries.afterFailure(e);
        }
      }
    }
  }

  private List<Key> compareAll(KeyWriter writer) throws IOException {
    writer.drain();
    batch.clear();
    batchBytes = 0;
    List<Key> different = new ArrayList<>();
    try (KeyComparison comparison = new KeyComparison(job, null);
        Server forFunctions = Server.openWhole(job.target())) {
      read(
          Phase.COMPARING,
          item -> {
            batch.put(item.key(), item);
            batchBytes += item.payload().length;
            if (batch.size() == MAX_KEYS || batchBytes > MAX_BYTES) {
              different.addAll(repairBatch(writer, comparison));
            }
          },
          forFunctions);
      different.addAll(repairBatch(writer, comparison));
    }
    return different;
  }

  /**
   * @param forFunctions where the libraries are loaded; null to skip them
   */
  private void read(Phase phase, ItemHandler handler, @Nullable Server forFunctions)
      throws IOException {
    counts.begin(phase, file.size());
    file.read(
        new DumpFile.Receiver() {
          @Override
          public void key(Key key, byte[] payload, long expireAtMillis) throws IOException {
            if (job.selection().includes(key) && expireAtMillis > job.clock().millis()) {
              job.pace().sent(payload.length);
              handler.accept(new Item(key, payload, expireAtMillis));
            }
          }

          @Override
          public void functions(byte[] payload) throws IOException {
            if (forFunctions != null) {
              Functions.restore(payload, forFunctions, true, job.problems());
            }
          }
        },
        counts::done);
  }

  private void write(Item item, KeyWriter writer) throws IOException {
    counts.read(item.payload().length);
    writer.write(item.key(), item.payload(), item.expireAtMillis());
  }

  /** Writes the keys that differ, and returns those that still do. */
  private List<Key> repairBatch(KeyWriter writer, KeyComparison comparison) throws IOException {
    batch.keySet().retainAll(Set.copyOf(differing(comparison, 0)));
    for (Item item : batch.values()) {
      write(item, writer);
    }
    writer.drain();
    List<Key> different = differing(comparison, EXPIRING_MILLIS);
    batch.clear();
    batchBytes = 0;
    if (progress().done() > comparedBytes) {
      comparedBytes = progress().done();
      retries.succeeded();
    }
    return different;
  }

  private List<Key> differing(KeyComparison comparison, long marginMillis) throws IOException {
    batch.keySet().removeIf(job.problems()::isRefused);
    KeyComparison.Source items =
        receiver -> {
          for (Item item : batch.values()) {
            receiver.accept(item.key(), item.payload(), item.expireAtMillis());
          }
        };
    return comparison.differing(
        List.copyOf(batch.keySet()), items, job.clock().millis() + marginMillis);
  }

  /** Does nothing: the migration ends at the end of the file. */
  @Override
  public void finish() {}

  @Override
  public Progress progress() {
    return counts.progress(0);
  }

  @Override
  public String warning() {
    return "";
  }
}
