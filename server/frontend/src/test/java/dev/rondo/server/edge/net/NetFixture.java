package dev.rondo.server.edge.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.network.netty.CommitGate;
import dev.rondo.cluster.network.netty.LoopBalancer;
import dev.rondo.resp.RequestLimits;
import dev.rondo.server.acl.Account;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.consistency.ConsistencyCommands;
import dev.rondo.server.command.dispatch.Audit;
import dev.rondo.server.command.dispatch.CommandChecks;
import dev.rondo.server.command.dispatch.CommandObserver;
import dev.rondo.server.command.dispatch.CommandReports;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.LongReply;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import dev.rondo.server.session.ClientMemory;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Monitors;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.background.BackgroundBudget;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.StringParts;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.BulkReads;
import dev.rondo.storage.store.Draft;
import dev.rondo.storage.store.FlushedRows;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.PurgedChunk;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.Store.Commit;
import dev.rondo.storage.store.Store.CommitListener;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.store.StoreStatistics;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.RowVersion;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connections over channels without sockets, a gate that opens when the test says so, and commands
 * that answer when the test says so. Everything runs on the test's thread, but for {@link
 * #decideOldest}.
 *
 * <p>Commands: {@code NOW text} answers its text; {@code LATER key} waits for {@link #answerNext};
 * {@code BIG bytes} answers so many bytes; {@code JOIN} answers whatever CLIENT REPLY said.
 */
final class NetFixture implements AutoCloseable {
  static final int SOFT_PUSH_BYTES = 1 << 18;
  static final int SOFT_PUSH_SECONDS = 60;

  final CommitStore store = new CommitStore();
  final NetworkMemory memory;
  final ClientMemory clientMemory;
  final List<String> audited = new ArrayList<>();
  final Sessions sessions;
  final OpenRequests openRequests =
      new OpenRequests(List.<Executor>of(Runnable::run), () -> 0, () -> 0, () -> 0);
  long maxWaitMillis;
  long nowMillis;

  PipelineOrder.Mode pipelineOrder = PipelineOrder.Mode.CONNECTION;

  /** For the next clients; null keeps each on its own loop. */
  @Nullable LoopBalancer balancer;

  /** The calls that wait for their answer, in the order they came. */
  final Deque<Invocation> unanswered = new ArrayDeque<>();

  /** Never runs anything but the gate's decisions: the test is the end of its iterations. */
  private final DefaultEventLoop loop = new DefaultEventLoop();

  final CommitGate gate =
      new CommitGate(store::commit, loop, loop::executeAfterEventLoopIteration, Long.MAX_VALUE);
  private final NetworkContext context;
  private final List<EmbeddedChannel> channels = new ArrayList<>();

  NetFixture() {
    this(CommandObserver.NONE);
  }

  NetFixture(CommandObserver observer) {
    this(Long.MAX_VALUE, Long.MAX_VALUE / 2, observer);
  }

  /**
   * @param maxNetworkBytes the bound of {@link NetworkMemory}
   * @param maxWaitingBytes that of {@link ClientMemory}
   */
  NetFixture(long maxNetworkBytes, long maxWaitingBytes) {
    this(maxNetworkBytes, maxWaitingBytes, CommandObserver.NONE);
  }

  private NetFixture(long maxNetworkBytes, long maxWaitingBytes, CommandObserver observer) {
    // as on a node that has answered many requests
    openRequests.changed(OpenRequests.BYTES_PER_LOOP);
    openRequests.changed(-OpenRequests.BYTES_PER_LOOP);
    openRequests.tick();
    memory = new NetworkMemory(maxNetworkBytes);
    clientMemory = new ClientMemory(maxWaitingBytes, Integer.MAX_VALUE);
    sessions = new Sessions(clientMemory);
    InstantSource clock = InstantSource.fixed(Instant.EPOCH);
    Monitors monitors = new Monitors(clock);
    ClientPause pause = new ClientPause(clock);
    Dispatcher dispatcher =
        Dispatcher.local(
            new CommandTable(
                List.of(
                    row("now", 2, call -> call.reply(out -> out.bulk(call.argument(1)))),
                    row("later", 2, unanswered::add).keys(KeySpec.one("RO", "access")),
                    row("fast", 2, call -> call.reply(out -> out.bulk(call.argument(1))))
                        .keys(KeySpec.one("RO", "access")),
                    row("write", 2, unanswered::add)
                        .flags(CommandFlag.WRITE)
                        .keys(KeySpec.one("RW", "update")),
                    row("several", -2, unanswered::add)
                        .flags(CommandFlag.WRITE)
                        .keys(KeySpec.allFrom(1, 1, "RW", "update")),
                    row("script_ro", 2, unanswered::add)
                        .keys(KeySpec.one("RO", "access"))
                        .transactionsRunBy(Keyspace::transact),
                    row("script", 2, unanswered::add)
                        .flags(CommandFlag.MAY_REPLICATE)
                        .keys(KeySpec.one("RO", "access"))
                        .transactionsRunBy(Keyspace::transact),
                    row("exec", 2, unanswered::add).flags(CommandFlag.ENDS_TRANSACTION),
                    row("pop", 2, unanswered::add).flags(CommandFlag.BLOCKING),
                    new ConsistencyCommands().rows().getFirst(),
                    row("admin", 2, unanswered::add).flags(CommandFlag.ADMIN),
                    row("big", 2, NetFixture::big),
                    row("long", 2, NetFixture::inParts),
                    row("join", 1, call -> call.replyAlways(out -> out.simple("joined"))),
                    CommandSpec.named("publish", 1, CommandGroup.PUBSUB, Invocation::replyOk),
                    row("bye", 1, NetFixture::bye))),
            new Replica(store, clock, new HybridClock(clock), Deletions.PURGE, ClockPruning.DEFAULT)
                .keyspace(),
            CommandChecks.withoutLimits(pause, clock),
            new CommandReports(
                observer,
                monitors,
                new Audit((_, event) -> audited.add(event.action()), (_, _) -> {}, (_, _) -> {}),
                () -> nowMillis * 1_000_000),
            () -> ConsistencyPolicy.of(Consistency.ONE));
    context =
        new NetworkContext(
            dispatcher,
            store,
            sessions,
            monitors,
            new Subscriptions(),
            _ -> {},
            pause,
            new NoTraffic(),
            memory,
            openRequests,
            new UnsentInvalidations(),
            () -> maxWaitMillis,
            () -> pipelineOrder,
            () -> RequestLimits.DEFAULT,
            _ -> new PushLimit(1 << 20, SOFT_PUSH_BYTES, SOFT_PUSH_SECONDS),
            Account.unrestricted(),
            (_, _) -> {},
            clock);
  }

  private static CommandSpec row(String name, int arity, Handler handler) {
    return CommandSpec.named(name, arity, CommandGroup.GENERIC, handler);
  }

  private static void big(Invocation call) {
    byte[] value = new byte[Integer.parseInt(call.text(1))];
    call.reply(out -> out.bulk(value));
  }

  /** Replies in 200 parts, but cannot read the one that the argument names. */
  private static void inParts(Invocation call) {
    int unreadable = Integer.parseInt(call.text(1));
    LongReply reply =
        LongReply.of(
            out -> out.array(200),
            200,
            (out, i) -> {
              if (i == unreadable) {
                throw CommandException.refusal("ERR unreadable");
              }
              out.bulk(new byte[64 << 10]);
            });
    call.read(call.key(1), (_, out) -> reply.writeAll(out), _ -> reply);
  }

  private static void bye(Invocation call) {
    call.replyOk();
    call.session().connection().closeAfterReplies();
  }

  /** The reply of a command that answers a text. */
  static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  /** One more client. */
  Client connect() {
    return connect(new EmbeddedChannel());
  }

  Client connect(EmbeddedChannel channel) {
    return new Client(channel);
  }

  /** Answers the call that waits longest with its argument. */
  void answerNext() {
    answer(unanswered.remove());
  }

  /** Answers a call with its argument. */
  static void answer(Invocation call) {
    call.reply(out -> out.bulk(call.argument(1)));
  }

  /** The end of an iteration of the event loop. */
  void endIteration() {
    gate.run();
  }

  /**
   * Reports the outcome of the oldest pending commit to the gate, on the loop's thread as the store
   * does.
   */
  void decideOldest(@Nullable StoreException failure) {
    store.pending.remove().committed(failure);
    loop.submit(() -> {}).syncUninterruptibly();
  }

  @Override
  public void close() {
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  /** A client and what it has received. */
  final class Client {
    final EmbeddedChannel channel;
    final Connection connection;

    Client(EmbeddedChannel channel) {
      this.channel = channel;
      Lookahead lookahead = new Lookahead(context.dispatcher().keyspace(), channel.eventLoop());
      ClientLoop shared =
          new ClientLoop(
              0,
              lookahead,
              gate,
              new Coalescing(() -> 0, 0),
              new RequestWaits(
                  () -> maxWaitMillis, () -> nowMillis * 1_000_000, channel.eventLoop()));
      this.connection =
          new Connection(
              context,
              channel,
              balancer == null ? new LoopBalancer(channel.eventLoop()) : balancer,
              _ -> shared,
              false);
      channel.pipeline().addLast(connection);
      channels.add(channel);
    }

    /** Sends lines, each a request. */
    void send(String... lines) {
      sendRaw(String.join("\r\n", lines) + "\r\n");
    }

    /** Sends bytes, one character each. */
    void sendRaw(String requests) {
      channel.writeInbound(Unpooled.directBuffer().writeBytes(requests.getBytes(ISO_8859_1)));
    }

    /** What came since the last time. */
    String received() {
      channel.runPendingTasks();
      StringBuilder text = new StringBuilder();
      for (ByteBuf piece = channel.readOutbound(); piece != null; piece = channel.readOutbound()) {
        text.append(piece.toString(ISO_8859_1));
        piece.release();
      }
      return text.toString();
    }

    /** Ends its own sending; it can still receive. */
    void endOutput() {
      channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }

    /**
     * Closes the connection from the client's end. Closing the embedded channel itself would cancel
     * the timers, which a real event loop keeps.
     */
    void leave() {
      channel.pipeline().close().syncUninterruptibly();
      channel.runPendingTasks();
    }

    boolean isOpen() {
      channel.runPendingTasks();
      return channel.isOpen();
    }
  }

  /** A store that knows nothing but commits. */
  static final class CommitStore implements Store {
    /** What the next commits come to. */
    Commit outcome = Commit.DONE;

    @Nullable StoreException failure;
    int commits;

    /** How many keys each prefetch had. */
    final List<Integer> prefetches = new ArrayList<>();

    final Deque<CommitListener> pending = new ArrayDeque<>();

    /** The names of the keys that have no uncommitted change. */
    final Set<String> committedKeys = new HashSet<>();

    @Override
    public boolean isCommitted(Key key) {
      return committedKeys.contains(new String(key.bytes(), ISO_8859_1));
    }

    @Override
    public long failedCommits() {
      return 0;
    }

    @Override
    public Commit commit(CommitListener whenCommitted) {
      commits++;
      if (failure != null) {
        throw failure;
      }
      if (outcome == Commit.PENDING) {
        pending.add(whenCommitted);
      }
      return outcome;
    }

    @Override
    public void prefetch(List<Key> keys, boolean withContents) {
      prefetches.add(keys.size());
    }

    @Override
    public long actor() {
      return 1;
    }

    @Override
    public void read(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
      var longString =
          MapElements.of(StringParts.of(new byte[0], 1 << 20, new byte[] {1}), new Dot(1, 1, 1));
      done.success(
          new Entry(
              DataType.STRING, RowVersion.EMPTY.increment(1), Entry.NO_EXPIRY, 0, longString));
    }

    @Override
    public <T extends @Nullable Object> void mutate(
        Key key, Mutation<T> mutation, Completion<T> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public <T extends @Nullable Object> void transact(
        Iterable<Key> keys, StoreTransaction<T> work, Completion<T> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public <T extends @Nullable Object> void transactExclusively(
        StoreTransaction<T> work, Completion<T> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void scan(int database, long cursor, int maxRows, Completion<ScanChunk> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public BulkReads bulkReads() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void scanSlots(
        int firstSlot, int lastSlot, long cursor, int maxRows, Completion<ScanChunk> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void purgeTombstones(
        int firstSlot,
        int lastSlot,
        long cursor,
        BiPredicate<Key, Entry> mayGo,
        Completion<PurgedChunk> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public BackgroundBudget budget() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void dropSlots(int firstSlot, int lastSlot, Completion<Long> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void leaves(int firstSlot, int lastSlot, Completion<List<SlotLeaves>> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void settle(BitSet slots, long upTo) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long settledUpTo(int slot) {
      return 0;
    }

    @Override
    public long settledUpTo() {
      return 0;
    }

    @Override
    public boolean isWhole(int firstSlot, int lastSlot) {
      return true;
    }

    @Override
    public <T extends @Nullable Object> void execute(Supplier<T> work, Completion<T> done) {
      Completions.<Supplier<T>, T>attempt(done, Supplier::get).success(work);
    }

    @Override
    public Draft draft(Key key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<Key> unreadable() {
      return List.of();
    }

    @Override
    public FlushedRows flushedRows() {
      throw new UnsupportedOperationException();
    }

    @Override
    public long flushedUpTo(int database) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void sizes(int database, BitSet slots, Completion<int[]> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long size(int database) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long bytes(int database) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void setIdleMillis(Key key, long idleMillis) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long tombstones(int database) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long sizeWithExpiry(int database) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean mayHaveLostWrites() {
      return false;
    }

    @Override
    public void setRecovered() {}

    @Override
    public boolean isSynced() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void whenSynced(Runnable task) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void setFsync(StoreSettings.Fsync fsync) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long idleMillis(Key key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void checkpoint(Path directory) {
      throw new UnsupportedOperationException();
    }

    @Override
    public StoreStatistics statistics() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  private static final class NoTraffic implements Traffic {
    @Override
    public void received(int eventLoop, long bytes) {}

    @Override
    public void sent(int eventLoop, long bytes) {}

    @Override
    public void connected() {}

    @Override
    public void rejected() {}

    @Override
    public void queryLimitExceeded() {}

    @Override
    public void outputLimitExceeded() {}

    @Override
    public void evicted() {}
  }
}
