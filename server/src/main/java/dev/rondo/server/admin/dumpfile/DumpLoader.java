package dev.rondo.server.admin.dumpfile;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.resp.ReplyWriter;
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
import dev.rondo.server.edge.acl.Account;
import dev.rondo.server.edge.consistency.ConsistencyPolicy;
import dev.rondo.server.edge.session.ClientConnection;
import dev.rondo.server.edge.session.ClientPause;
import dev.rondo.server.edge.session.Session;
import dev.rondo.server.redis.rdb.DumpFile;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreSettings;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces a single node's data by those of a dump file, with a RESTORE for each key. */
public final class DumpLoader implements DumpFile.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(DumpLoader.class);

  /** Bounds the open commands: each takes one permit, and one more for each unit of its bytes. */
  private static final int PERMITS = 256;

  private static final int UNIT_BYTES = 64 << 10;
  private static final long REPORT_MILLIS = 5_000;
  private static final long MAX_SYNC_MINUTES = 10;
  private static final int MAX_NAMED = 100;

  private final Config config;
  private final InstantSource clock;
  private final DiskStore store;
  private final Keyspace keyspace;
  private final Dispatcher dispatcher;
  private final Semaphore room = new Semaphore(PERMITS);
  private final AtomicLong refused = new AtomicLong();
  private final AtomicLong refusedKeys = new AtomicLong();
  private volatile @Nullable Throwable failure;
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
    this.reportedMillis = clock.millis();
  }

  /** Returns when everything is on the disk. */
  void load(DumpFile file) throws IOException {
    LOG.info("loading {} ({} MB); the file stays as it is", file.path(), file.size() >> 20);
    // an interrupted load may have left something
    run("the empty start", 0, Bytes.of("FLUSHALL"));
    run("the empty start", 0, Bytes.of("FUNCTION"), Bytes.of("FLUSH"));
    awaitAll();
    file.read(this, bytes -> report(bytes, file.size()));
    awaitAll();
    awaitDisk();
    if (refused.get() > 0) {
      LOG.warn("*** {} KEYS OR LIBRARIES OF {} ARE NOT LOADED ***", refused.get(), file.path());
    }
    LOG.info("loaded {} keys from {}", keys - refusedKeys.get(), file.path());
  }

  private void report(long bytes, long size) {
    readBytes += bytes;
    long nowMillis = clock.millis();
    if (nowMillis - reportedMillis >= REPORT_MILLIS) {
      reportedMillis = nowMillis;
      LOG.info("loading: {}%, {} keys", 100 * readBytes / size, keys);
    }
  }

  @Override
  public void key(Key key, byte[] payload, long expireAtMillis) throws IOException {
    if (key.database() >= config.get(StorageSettings.DATABASES)) {
      throw new IOException(
          "the dump file has keys in database %d: raise the setting databases"
              .formatted(key.database()));
    }
    if (expireAtMillis > clock.millis()) {
      byte[] expiry =
          Bytes.of(Long.toString(expireAtMillis == Entry.NO_EXPIRY ? 0 : expireAtMillis));
      run(
          key,
          key.database(),
          Bytes.of("RESTORE"),
          key.bytes(),
          expiry,
          payload,
          Bytes.of("ABSTTL"));
      keys++;
    }
  }

  @Override
  public void functions(byte[] payload) throws IOException {
    run("a library of functions", 0, Bytes.of("FUNCTION"), Bytes.of("RESTORE"), payload);
    awaitAll();
  }

  /**
   * @param subject what the log names if the command is refused
   */
  private void run(Object subject, int database, byte[]... command) throws IOException {
    long bytes = Arrays.stream(command).mapToLong(word -> word.length).sum();
    int permits = (int) Math.min(PERMITS, 1 + bytes / UNIT_BYTES);
    acquire(permits);
    Session session = new Session(0, new NoClient(), reportedMillis, Account.unrestricted());
    session.database(database);
    dispatcher.run(
        dispatcher.table().command(command),
        session,
        keyspace,
        Consistency.ONE,
        new ReplyTarget() {
          @Override
          public void deliver(Reply reply) {
            room.release(permits);
          }

          @Override
          public void deliverFailure(Throwable cause, Reply reply) {
            failed(subject, cause);
            room.release(permits);
          }
        });
  }

  /** A value that Rondo does not store is left out. Any other failure ends the load. */
  private void failed(Object subject, Throwable cause) {
    String error = ErrorReplies.textOf(cause);
    if (!(cause instanceof CommandException refusal) || !refusal.code().equals("ERR")) {
      failure = cause;
      return;
    }
    if (subject instanceof Key) {
      refusedKeys.incrementAndGet();
    }
    if (refused.incrementAndGet() <= MAX_NAMED) {
      LOG.warn("{} is not loaded: {}", subject, error);
    }
  }

  private void acquire(int permits) throws IOException {
    room.acquireUninterruptibly(permits);
    Throwable cause = failure;
    if (cause != null) {
      throw new IOException("the dump file cannot be loaded: " + cause.getMessage(), cause);
    }
  }

  private void awaitAll() throws IOException {
    acquire(PERMITS);
    room.release(PERMITS);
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

  /** The commands of a load neither push to a client nor close it. */
  private record NoClient() implements ClientConnection {
    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void push(Consumer<ReplyWriter> message) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void closeAfterReplies() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void closeNow() {
      throw new UnsupportedOperationException();
    }

    @Override
    public String remoteAddress() {
      return "";
    }

    @Override
    public String localAddress() {
      return "";
    }

    @Override
    public long queryBufferBytes() {
      return 0;
    }

    @Override
    public long outputBufferBytes() {
      return 0;
    }
  }
}
