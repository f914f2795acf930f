package dev.rondo.server.admin.dumpfile;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.server.acl.Account;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.dispatch.CommandChecks;
import dev.rondo.server.command.dispatch.CommandReports;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import dev.rondo.server.redis.bulk.BatchTarget;
import dev.rondo.server.redis.bulk.BatchWriter;
import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.rdb.DumpFile;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.session.AbsentConnection;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Session;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreSettings;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces a single node's data by those of a dump file, with a RESTORE for each key. */
public final class DumpLoader implements DumpFile.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(DumpLoader.class);

  private static final long REPORT_MILLIS = 5_000;
  private static final long MAX_SYNC_MINUTES = 10;
  private static final int MAX_NAMED = 100;

  private final Config config;
  private final InstantSource clock;
  private final DiskStore store;
  private final Keyspace keyspace;
  private final Dispatcher dispatcher;
  private final BatchWriter writer;
  private final long startedMillis;
  private long refused;
  private long keys;
  private long readBytes;
  private long reportedMillis;

  public DumpLoader(
      Config config, InstantSource clock, DiskStore store, Keyspace keyspace, CommandTable table) {
    this.config = config;
    this.clock = clock;
    this.store = store;
    this.keyspace = keyspace;
    this.dispatcher =
        Dispatcher.local(
            table.withOwnNames(),
            keyspace,
            CommandChecks.withoutLimits(new ClientPause(clock), clock),
            CommandReports.none(clock, System::nanoTime),
            () -> ConsistencyPolicy.of(Consistency.ONE));
    this.writer = new BatchWriter(new OwnNode(), new RetryPolicy(0, clock, _ -> {}));
    this.startedMillis = clock.millis();
    this.reportedMillis = startedMillis;
  }

  /** Returns when everything is on the disk. */
  void load(DumpFile file) throws IOException {
    LOG.info("loading {} ({} MB); the file stays as it is", file.path(), file.size() >> 20);
    for (int database : file.sizes().keySet()) {
      if (database >= config.get(StorageSettings.DATABASES)) {
        throw new IOException(
            "the dump file has keys in database %d: raise the setting databases"
                .formatted(database));
      }
    }
    // an interrupted load may have left something
    runAlone("the empty start", Bytes.of("FLUSHALL"));
    runAlone("the empty start", Bytes.of("FUNCTION"), Bytes.of("FLUSH"));
    file.read(this, bytes -> report(bytes, file.size()));
    writer.drain();
    awaitDisk();
    if (refused > 0) {
      LOG.warn("*** {} KEYS OR LIBRARIES OF {} ARE NOT LOADED ***", refused, file.path());
    }
    LOG.info("loaded {} keys from {}", keys, file.path());
  }

  private void report(long bytes, long size) {
    readBytes += bytes;
    long nowMillis = clock.millis();
    if (nowMillis - reportedMillis >= REPORT_MILLIS) {
      reportedMillis = nowMillis;
      double secondsLeft = (nowMillis - startedMillis) / 1e3 * (size - readBytes) / readBytes;
      LOG.info(
          "loading: {}%, {} keys, {} s left",
          100 * readBytes / size, keys, Math.round(secondsLeft));
    }
  }

  @Override
  public void key(Key key, byte[] payload, long expireAtMillis) throws IOException {
    if (expireAtMillis > clock.millis()) {
      writer.write(
          key,
          (reply, _) -> keys += isLoaded(key, reply) ? 1 : 0,
          Bytes.of("RESTORE"),
          key.bytes(),
          Bytes.of(Long.toString(expireAtMillis == Entry.NO_EXPIRY ? 0 : expireAtMillis)),
          payload,
          Bytes.of("ABSTTL"));
    }
  }

  @Override
  public void functions(byte[] payload) throws IOException {
    runAlone("a library of functions", Bytes.of("FUNCTION"), Bytes.of("RESTORE"), payload);
  }

  private void runAlone(String subject, byte[]... command) throws IOException {
    writer.drain();
    writer.write(new Key(0, new byte[0]), (reply, _) -> isLoaded(subject, reply), command);
    writer.drain();
  }

  /**
   * @param subject what the log names if the command was refused
   */
  private boolean isLoaded(Object subject, RedisValue reply) {
    if (!(reply instanceof RedisValue.Failure failure)) {
      return true;
    }
    if (++refused <= MAX_NAMED) {
      LOG.warn("{} is not loaded: {}", subject, failure.message());
    }
    return false;
  }

  private void awaitDisk() throws IOException {
    CompletableFuture<Boolean> synced = new CompletableFuture<>();
    store.setFsync(StoreSettings.Fsync.EVERYSEC);
    store.whenSynced(() -> synced.complete(true));
    if (!synced.completeOnTimeout(false, MAX_SYNC_MINUTES, TimeUnit.MINUTES).join()) {
      throw new IOException("the keys of the dump file cannot be forced to disk");
    }
    store.setFsync(config.get(StorageSettings.APPENDFSYNC));
  }

  /** Runs commands in this process, because the node has no open port yet. */
  private final class OwnNode implements BatchTarget {
    private final Deque<CompletableFuture<Optional<Throwable>>> inFlight = new ArrayDeque<>();

    @Override
    public void connect(Key key) {}

    @Override
    public void send(Key key, byte[]... command) {
      CompletableFuture<Optional<Throwable>> outcome = new CompletableFuture<>();
      inFlight.add(outcome);
      Session session =
          new Session(0, new AbsentConnection(""), reportedMillis, Account.unrestricted());
      session.database(key.database());
      dispatcher.run(
          dispatcher.table().command(command),
          session,
          keyspace,
          Consistency.ONE,
          new ReplyTarget() {
            @Override
            public void deliver(Reply reply) {
              outcome.complete(Optional.empty());
            }

            @Override
            public void deliverFailure(Throwable cause, Reply reply) {
              outcome.complete(Optional.of(cause));
            }
          });
    }

    @Override
    public void flush() {}

    /** A value that Rondo does not store is left out. Any other failure ends the load. */
    @Override
    public RedisValue read(Key key) throws IOException {
      Throwable cause = inFlight.remove().join().orElse(null);
      if (cause == null) {
        return new RedisValue.Text("OK");
      } else if (cause instanceof CommandException refusal && refusal.code().equals("ERR")) {
        return new RedisValue.Failure(ErrorReplies.textOf(cause));
      }
      throw new IOException("the dump file cannot be loaded: " + cause.getMessage(), cause);
    }

    @Override
    public void disconnect() {
      inFlight.clear();
    }
  }
}
