package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.rdb.DumpWriter;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.Pace;
import dev.rondo.server.tools.client.Server;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;

/** Reads the keys and functions of a running node or cluster into a dump file. */
public final class DumpExport {
  private final ServerAddress address;
  private final Selection selection;
  private final Pace pace;
  private final RetryPolicy retries;
  private final DumpWriter file;

  /** The keys of the current chunk that are in the file: Redis refuses a file with duplicates. */
  private final Set<Key> written = new HashSet<>();

  private long scanned;

  public DumpExport(ServerAddress address, Migration.Options options, DumpWriter file) {
    this.address = address;
    this.selection = options.selection();
    this.pace = options.pace().get();
    this.retries =
        new RetryPolicy(options.retryLimitMillis(), InstantSource.system(), options.sleeper());
    this.file = file;
  }

  /**
   * Adds everything to the file. A key that exists throughout is written once, with one of the
   * values that it had meanwhile.
   *
   * @param progress receives the fraction that is done
   */
  public void run(DoubleConsumer progress) throws IOException {
    try (Server server = Server.open(address)) {
      // only Rondo's SCAN never returns a key twice
      if (!server.info().isRondo()) {
        throw new IOException(address + " is not Rondo: use redis-cli --rdb");
      }
      KeyScan scan = new KeyScan(server, selection::readsDatabase);
      file.functions(server.connection(0, 0).call("FUNCTION", "DUMP").bytes());
      ValueReader reader = new ValueReader(server);
      while (!scan.isDone()) {
        try {
          scan.next(server, chunk -> write(chunk, reader));
          retries.succeeded();
        } catch (UncheckedIOException fileFailure) {
          throw new IOException(fileFailure.getMessage(), fileFailure);
        } catch (IOException e) {
          server.disconnect();
          retries.afterFailure(e);
        }
        progress.accept((double) scanned / Math.max(1, scan.size()));
      }
    }
  }

  private void write(List<Key> chunk, ValueReader reader) throws IOException {
    List<Key> wanted =
        chunk.stream().filter(key -> selection.includes(key) && !written.contains(key)).toList();
    pace.sent(reader.read(wanted, this::write));
    scanned += chunk.size();
    // a chunk that is read again may end earlier, and leave written keys to the next one
    chunk.forEach(written::remove);
  }

  private void write(Key key, byte @Nullable [] payload, long expireAtMillis) {
    try {
      if (payload != null && written.add(key)) {
        file.key(selection.inTarget(key), payload, expireAtMillis);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e); // must not be retried
    }
  }
}
