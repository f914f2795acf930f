package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.admin.backup.PutResult;
import dev.rondo.server.admin.backup.SavedParts;
import dev.rondo.server.redis.bulk.BatchWriter;
import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.bulk.Sleeper;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.RedisConnection;
import dev.rondo.server.tools.client.Server;
import dev.rondo.server.tools.restore.RestoreTarget;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Writes the keys of a backup to a node, as BACKUP commands. */
final class RestoreConnection implements RestoreTarget, AutoCloseable {
  private static final byte[] BACKUP = word("BACKUP");
  private static final byte[] PUT = word("PUT");
  private static final byte[] REPLACE = word("REPLACE");

  /** What happens to the keys of the target. */
  enum Mode {
    /** The later version of a key wins. */
    MERGE,
    REPLACE,
    /** Only keys that exist are overwritten, and they keep their TTLs. */
    EXISTING
  }

  /** Receives the changes that a dry run finds. */
  interface DryRun {
    void wouldWrite(Key key, boolean exists);
  }

  private final Server server;
  private final BatchWriter writer;
  private final String user;
  private final Mode mode;
  private final @Nullable DryRun dryRun;
  private long written;
  private long absent;

  /**
   * The expiry that the large value in progress had in the target; null to use that of the backup.
   */
  private @Nullable Long keptExpiry;

  /**
   * @param address its timeout also limits the retries
   * @param dryRun null to write the keys
   */
  RestoreConnection(ServerAddress address, Mode mode, @Nullable DryRun dryRun, Sleeper sleeper)
      throws IOException {
    this.server = Server.open(address);
    this.writer =
        new BatchWriter(
            server, new RetryPolicy(address.timeoutMillis(), InstantSource.system(), sleeper));
    this.user = address.user().isEmpty() ? "default" : address.user();
    this.mode = mode;
    this.dryRun = dryRun;
  }

  /** How many keys the target has, in some databases. */
  long keys(IntPredicate databases) throws IOException {
    return server.sizes(databases).values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Restores libraries of functions.
   *
   * @param payload of FUNCTION DUMP
   */
  void functions(byte[] payload) throws IOException, InterruptedException {
    writer.drain();
    server
        .connection(0, 0)
        .ask(List.of(List.of(word("FUNCTION"), word("RESTORE"), payload, REPLACE)));
  }

  /** Gives settings to all nodes of the target. */
  void settings(Map<String, String> values) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("CONFIG", "SHARE"));
    values.forEach((name, value) -> words.addAll(List.of(name, value)));
    if (!values.isEmpty()) {
      server.connection(0, 0).ask(List.of(RedisConnection.words(words)));
    }
  }

  /**
   * Creates or replaces users. The user of this connection comes last, because it may lose the
   * permission to do that.
   *
   * @param lines as ACL LIST shows them
   */
  void users(List<String> lines) throws IOException, InterruptedException {
    List<List<byte[]>> requests =
        lines.stream()
            .sorted(Comparator.comparing(line -> line.startsWith("user " + user + " ")))
            .map(RestoreConnection::setUser)
            .toList();
    server.connection(0, 0).ask(requests);
  }

  private static List<byte[]> setUser(String line) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.add(2, "reset");
    words.set(0, "SETUSER");
    words.add(0, "ACL");
    return words.stream().map(word -> word.getBytes(ISO_8859_1)).toList();
  }

  @Override
  public void put(Key key, byte[] row) throws IOException {
    writer.write(
        key,
        (reply, mayHaveRunBefore) -> count(key, reply, mayHaveRunBefore),
        putCommand(key, row));
  }

  /**
   * A key that an attempt may have written counts as written: to the next one it looks unchanged.
   */
  private void count(Key key, RedisValue reply, boolean mayHaveRunBefore) throws IOException {
    boolean exists = reply.number() != PutResult.ABSENT.number();
    if (!exists && mode == Mode.EXISTING) {
      absent++;
    } else if (reply.number() != PutResult.UNCHANGED.number()
        || (mayHaveRunBefore && dryRun == null)) {
      written++;
      if (dryRun != null) {
        dryRun.wouldWrite(key, exists);
      }
    }
  }

  /** How many keys were skipped so far, because only existing ones are overwritten. */
  long absent() {
    return absent;
  }

  /** Here the last reply decides, because an unfinished key never looks later. */
  @Override
  public boolean begin(Key key, byte[] row) throws IOException {
    if (mode == Mode.EXISTING) {
      writer.write(key, (reply, _) -> keepExpiry(reply.number()), word("PEXPIRETIME"), key.bytes());
    }
    long before = drain();
    writer.write(key, (reply, _) -> count(key, reply, false), putCommand(key, row));
    return drain() > before && dryRun == null;
  }

  /** An interrupted restore has lost the key's own expiry. */
  private void keepExpiry(long reply) {
    boolean isKnown = reply >= -1 && reply != SavedParts.UNFINISHED;
    keptExpiry = isKnown ? Long.valueOf(reply == -1 ? Entry.NO_EXPIRY : reply) : null;
  }

  private byte[][] putCommand(Key key, byte[] row) {
    List<byte[]> words = new ArrayList<>(List.of(BACKUP, PUT, key.bytes(), row));
    if (mode != Mode.MERGE) {
      words.add(word(mode));
    }
    if (dryRun != null) {
      words.add(word("DRYRUN"));
    }
    return words.toArray(byte[][]::new);
  }

  @Override
  public void append(Key key, byte[] row, int before) throws IOException {
    write(key, BACKUP, word("APPEND"), key.bytes(), row, word(before));
  }

  @Override
  public void finish(Key key, long expireAtMillis) throws IOException {
    write(
        key,
        BACKUP,
        word("FINISH"),
        key.bytes(),
        word(Objects.requireNonNullElse(keptExpiry, expireAtMillis)));
  }

  private void write(Key key, byte[]... command) throws IOException {
    writer.write(key, (reply, _) -> reply.orThrow(), command);
  }

  @Override
  public long drain() throws IOException {
    writer.drain();
    return written;
  }

  private static byte[] word(Object value) {
    return value.toString().getBytes(UTF_8);
  }

  @Override
  public void close() {
    server.close();
  }
}
