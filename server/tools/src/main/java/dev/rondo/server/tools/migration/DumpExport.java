package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.rdb.DumpWriter;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.Pace;
import dev.rondo.server.tools.client.Server;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys and functions of a running node or cluster into a dump file. A scan omits a key
 * that is renamed to a name that it has passed, so the new names are read after it.
 */
public final class DumpExport {
  /** Later rounds pause the writers, who evidently rename keys faster than they can be read. */
  private static final int ROUNDS_WITHOUT_PAUSE = 5;

  private static final int MAX_ROUNDS = 15;

  private final ServerAddress address;
  private final Nodes nodes;
  private final Selection selection;
  private final Pace pace;
  private final RetryPolicy retries;
  private final DumpWriter file;

  /** The keys in the file: Redis refuses a file with duplicates. */
  private final SeenKeys written = new SeenKeys(SeenKeys.MOST_SLOTS);

  private long scanned;

  /** Finds the nodes of the source. */
  public interface Nodes {
    /** The addresses of those that are live now. */
    List<ServerAddress> live() throws IOException, InterruptedException;
  }

  public DumpExport(
      ServerAddress address, Nodes nodes, Migration.Options options, DumpWriter file) {
    this.address = address;
    this.nodes = nodes;
    this.selection = options.selection();
    this.pace = options.pace().get();
    this.retries =
        new RetryPolicy(options.retryLimitMillis(), InstantSource.system(), options.sleeper());
    this.file = file;
  }

  /**
   * Adds everything to the file. A key that exists throughout is written with one of the values
   * that it had meanwhile, and if it was renamed, under at least one of its names.
   *
   * @param progress receives the fraction that is done
   */
  public void run(DoubleConsumer progress) throws IOException, InterruptedException {
    try (Server server = Server.open(address)) {
      // only Rondo's SCAN never returns a key twice
      if (!server.info().isRondo()) {
        throw new IOException(address + " is not Rondo: use redis-cli --rdb");
      }

      file.functions(server.connection(0, 0).call("FUNCTION", "DUMP").bytes());
      while (true) {
        long keysBefore = file.keys();
        try (Renames renames = new Renames(nodes.live())) {
          renames.subscribe();
          scan(server, renames, progress);
          writeRenamed(server, renames);

          return;
        } catch (IOException e) {
          // events may have been lost, so the next attempt scans all names again
          server.disconnect();
          if (file.keys() > keysBefore) {
            retries.succeeded();
          }
          retries.afterFailure(e);
        }
      }
    }
  }

  private void scan(Server server, Renames renames, DoubleConsumer progress) throws IOException {
    boolean isFirst = file.keys() == 0;
    KeyScan scan = new KeyScan(server, selection::readsDatabase);
    ValueReader reader = new ValueReader(server);
    scanned = 0;
    while (!scan.isDone()) {
      scan.next(
          server,
          chunk -> {
            // one scan has no duplicates, and must not skip a key whose hash equals another's
            List<Key> wanted =
                isFirst ? chunk.stream().filter(selection::includes).toList() : unwritten(chunk);
            pace.sent(reader.read(wanted, this::write));
            scanned += chunk.size();
          });
      renames.receive();
      progress.accept((double) scanned / Math.max(1, scan.size()));
    }
  }

  /**
   * A key that is absent under its new name may have another by now, which the next round reads.
   */
  private void writeRenamed(Server server, Renames renames) throws IOException {
    ValueReader reader = new ValueReader(server);
    for (int round = 1; round <= MAX_ROUNDS; round++) {
      if (round > ROUNDS_WITHOUT_PAUSE) {
        renames.pauseWrites();
      }
      List<Key> wanted = unwritten(renames.take());
      long bytes = reader.read(wanted, this::write);
      if (unwritten(wanted).isEmpty()) {
        return;
      }
      pace.sent(bytes);
    }
    throw ServerErrorException.permanent(
        "keys are renamed faster than they can be read: export a backup with --from");
  }

  private List<Key> unwritten(List<Key> keys) {
    return keys.stream().filter(key -> selection.includes(key) && !written.contains(key)).toList();
  }

  private void write(Key key, byte @Nullable [] payload, long expireAtMillis) throws IOException {
    if (payload == null) {
      return;
    }
    if (!written.add(key)) {
      throw ServerErrorException.permanent("there are too many keys: export a backup with --from");
    }
    try {
      file.key(selection.inTarget(key), payload, expireAtMillis);
    } catch (IOException e) {
      throw ServerErrorException.permanent("the file cannot be written: " + e.getMessage());
    }
  }
}
