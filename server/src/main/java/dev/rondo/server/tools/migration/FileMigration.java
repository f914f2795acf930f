package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.Pace;
import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.bulk.Server;
import dev.rondo.server.redis.rdb.DumpFile;
import dev.rondo.server.tools.migration.KeyComparison.Seen;
import dev.rondo.server.tools.migration.Progress.Phase;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Copies the keys of a dump file, and then compares them. After an interruption keys that the
 * target has already are not written again.
 */
final class FileMigration implements MigrationTask {
  private static final int MAX_KEYS = 500;
  private static final long MAX_BYTES = 8 << 20;

  /** Keys that expire while they are compared do not count as different. */
  private static final long EXPIRING_MILLIS = 2_000;

  private final LiveMigration.Job job;
  private final DumpFile file;
  private final List<Item> batch = new ArrayList<>();
  private long batchBytes;
  private List<Key> different = new ArrayList<>();

  private final Counts counts;

  /** A key of the file. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Item(Key key, byte[] payload, long expireAtMillis) {}

  FileMigration(LiveMigration.Job job, DumpFile file) {
    this.job = job;
    this.file = file;
    this.counts = new Counts(job.targetIsEmpty() ? Phase.COPYING : Phase.COMPARING);
  }

  @Override
  public List<Key> run() throws IOException, InterruptedException {
    boolean writesAll = job.targetIsEmpty();
    RetryPolicy retries = new RetryPolicy(job.retryLimitMillis(), job.clock());
    while (true) {
      try (Server target = Server.openWhole(job.target())) {
        counts.stallReason("");
        if (writesAll) {
          counts.begin(Phase.COPYING, file.size());
          read(target, true);
          writesAll = false;
        }
        counts.begin(Phase.COMPARING, file.size());
        read(target, false);
        counts.begin(Phase.ENDED, 0);
        return different;
      } catch (IOException e) {
        batch.clear();
        batchBytes = 0;
        retries.afterFailure(e);
        // keys written so far are compared instead of written again
        writesAll = false;
      }
    }
  }

  private void read(Server target, boolean writesAll) throws IOException {
    different = new ArrayList<>();
    KeyWriter writer = new KeyWriter(target, job.problems(), job.clock());
    int rdbVersion = target.info().rdbVersion();
    KeyComparison comparison =
        new KeyComparison(target, rdbVersion, ValueReader.reportsExactExpiry(target));
    file.read(
        new DumpFile.Receiver() {
          @Override
          public void key(Key key, byte[] payload, long expireAtMillis) throws IOException {
            boolean isWanted =
                job.databases().isEmpty() || job.databases().contains(key.database());
            if (isWanted && expireAtMillis > job.clock().millis() && !Marker.is(key)) {
              batch.add(new Item(key, payload, expireAtMillis));
              batchBytes += payload.length;
            }
            if (batch.size() == MAX_KEYS || batchBytes > MAX_BYTES) {
              deal(writesAll, writer, comparison);
            }
          }

          @Override
          public void functions(byte[] payload) throws IOException {
            Functions.restore(payload, target, true, job.problems());
          }
        },
        counts::done);
    deal(writesAll, writer, comparison);
  }

  private void deal(boolean writesAll, KeyWriter writer, KeyComparison comparison)
      throws IOException {
    if (writesAll) {
      write(batch, writer);
    } else {
      List<Item> unequal = unequal(batch, comparison);
      if (!unequal.isEmpty()) {
        write(unequal, writer);
        unequal(unequal, comparison).forEach(item -> different.add(item.key()));
      }
    }
    Pace pace = job.pace();
    long read = batchBytes;
    batch.clear();
    batchBytes = 0;
    counts.read(read);
    pace.sent(read);
  }

  private void write(List<Item> items, KeyWriter writer) throws IOException {
    for (Item item : items) {
      writer.write(item.key(), item.payload(), item.expireAtMillis());
    }
    List<Key> again = writer.settle();
    counts.copied(items.size() - again.size());
    if (!again.isEmpty()) {
      throw writer.delay();
    }
  }

  private List<Item> unequal(List<Item> items, KeyComparison comparison) throws IOException {
    Map<Key, @Nullable Seen> seen = new HashMap<>();
    for (Item item : items) {
      seen.put(item.key(), comparison.see(item.payload(), item.expireAtMillis()));
    }
    List<Key> differing = comparison.differing(seen);
    long soon = job.clock().millis() + EXPIRING_MILLIS;
    return items.stream()
        .filter(item -> differing.contains(item.key()))
        .filter(item -> item.expireAtMillis() == Entry.NO_EXPIRY || item.expireAtMillis() > soon)
        .filter(item -> !job.problems().isRefused(item.key()))
        .toList();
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
