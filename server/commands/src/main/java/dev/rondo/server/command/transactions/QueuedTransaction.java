package dev.rondo.server.command.transactions;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.async.EarlyReply;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.ReplyBasis;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyMemoryException;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.acl.AccessLog.Context;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.PostponedLines;
import dev.rondo.server.command.WorkCharge;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.access.Denial;
import dev.rondo.server.command.dispatch.CommandContext;
import dev.rondo.server.command.dispatch.TransactionRunner;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.session.Charge;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.WatchedKeys;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.key.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What EXEC runs: the queued commands, and the keys that must not have changed. Immutable. A
 * command that fails does not undo the others, as in Redis; but one of Rondo's own limits aborts
 * them all ({@link TransactionKeyspace}). Messages are published only if it commits.
 *
 * <p>EXEC takes the locks of all keys that the queued commands and WATCH name, and runs the
 * handlers one after the other. A command without keys (FLUSHALL, KEYS) locks everything. The
 * records of a transaction are in one batch: after a crash all of them exist or none.
 */
public final class QueuedTransaction {
  /**
   * A queued command; it passed the dispatcher's checks.
   *
   * @param denial why the user may no longer run it; null if it is allowed. The client's own node
   *     replies to a denied command, as if it had no keys
   */
  public record Queued(Command command, @Nullable Denial denial) {
    public CommandSpec spec() {
      return command.spec();
    }

    /** Whether this call uses named keys or the whole keyspace, not just client or node state. */
    public boolean usesData() {
      return denial == null
          && (!spec().keyPositions(command.arguments()).isEmpty()
              || command.is(CommandFlag.COUNTS_KEYS)
              || (command.is(CommandFlag.WHOLE_KEYSPACE)
                  && !command.is(CommandFlag.ABOUT_CONNECTIONS)));
    }

    /** Whether it runs a script or function, which may use keys that it does not name. */
    public boolean isProgram() {
      return denial == null && spec().hasKeys() && spec().transactionRunner() != null;
    }

    /** Whether it sends a message to subscribers. */
    public boolean publishes() {
      return denial == null && spec().publishes();
    }

    /** Whether its effect depends on the commit. Others may run afterwards, and cannot abort. */
    public boolean isTransactional() {
      return usesData() || isProgram() || publishes();
    }

    private List<Key> keys(int database) {
      return denial == null ? command.usedKeys(database) : List.of();
    }
  }

  /**
   * The concatenated replies of the commands.
   *
   * @param buffer to be released by the receiver
   * @param lengths the length of each in bytes
   */
  public record Replies(ReplyBuffer buffer, List<Long> lengths) {

    /** Takes the replies out of the buffer. */
    public List<byte[]> split() {
      ByteBuffer all = ByteBuffer.wrap(buffer.takeBytes());
      List<byte[]> each = Lists.map(lengths, length -> new byte[Math.toIntExact(length)]);
      each.forEach(all::get);
      return each;
    }
  }

  /** A batch has one time for all its TTLs, and other clients may wait for its keys. */
  private static final long MAX_BATCH_NANOS = 20_000_000;

  /** A batch ends once its replies have this size, so that they stay below their limit. */
  private static final long ENOUGH_BATCH_BYTES = 256 << 10;

  private final int database;
  private final List<Queued> commands;
  private final WatchedKeys watched;
  private final Set<Key> keys;
  private final boolean changesData;
  private final boolean mayWrite;
  private final boolean runsScripts;
  private final boolean areAllIdempotent;
  private final boolean readsAndWrites;
  private final boolean onlyUsesKeys;
  private final Set<Key> writtenKeys = new LinkedHashSet<>();

  /** The numbers of commands after which a batch may end; empty for a MULTI. */
  private final BitSet boundaries = new BitSet(0);

  /**
   * @param database the database selected at the time of EXEC
   */
  public QueuedTransaction(int database, List<Queued> commands, WatchedKeys watched) {
    this.database = database;
    this.commands = List.copyOf(commands);
    this.watched = watched;
    this.keys = new LinkedHashSet<>(watched.keys());
    boolean allHaveKeys = true;
    boolean changes = false;
    boolean writes = false;
    boolean scripts = false;
    boolean reads = false;
    boolean idempotent = keys.isEmpty(); // none is watched
    for (Queued queued : commands) {
      List<Key> named = queued.keys(database);
      allHaveKeys &= !named.isEmpty() && queued.spec().group() != CommandGroup.PUBSUB;
      keys.addAll(named);
      if (queued.spec().changesData()) {
        writtenKeys.addAll(named);
        changes = true;
      } else {
        reads |= queued.usesData();
      }
      writes |= queued.command().mayWrite() && !queued.spec().publishes();
      scripts |= queued.spec().transactionRunner() != null;
      idempotent &= queued.command().isIdempotent();
    }
    this.changesData = changes;
    this.mayWrite = writes;
    this.runsScripts = scripts;
    this.areAllIdempotent = idempotent;
    this.readsAndWrites = reads && !writtenKeys.isEmpty();
    this.onlyUsesKeys = allHaveKeys;
  }

  /** What a session has queued and watches. */
  public static QueuedTransaction of(CommandTable table, Session session, List<byte[][]> queue) {
    List<Queued> commands = new ArrayList<>(queue.size());
    for (byte[][] arguments : queue) {
      Command command = table.command(arguments);
      commands.add(new Queued(command, AccessControl.denial(session.access().account(), command)));
    }
    return new QueuedTransaction(session.database(), commands, session.multi().watched());
  }

  /**
   * A batch. If it is slow, it commits after one of its members, and has no replies for the others.
   *
   * @param members each is one command, or those of a MULTI
   */
  public static QueuedTransaction ofBatch(int database, List<List<Command>> members) {
    List<Queued> queue = new ArrayList<>(members.size());
    BitSet ends = new BitSet();
    for (List<Command> member : members) {
      member.forEach(command -> queue.add(new Queued(command, null)));
      ends.set(queue.size());
    }
    QueuedTransaction batch = new QueuedTransaction(database, queue, WatchedKeys.NONE);
    batch.boundaries.or(ends);
    return batch;
  }

  /** Whether a batch may end after its first {@code count} commands. */
  public boolean mayEndAfter(int count) {
    return count > 0 && boundaries.get(count);
  }

  /** Ends a session's MULTI. The transaction that was made of it keeps the watched keys. */
  public static void end(Session session) {
    session.multi().transaction(null);
    session.multi().handOverWatched();
  }

  public List<Queued> queue() {
    return commands;
  }

  public List<Command> commands() {
    return Lists.map(commands, Queued::command);
  }

  public WatchedKeys watched() {
    return watched;
  }

  /** The length of all arguments. */
  public long bytes() {
    long bytes = 0;
    for (Queued queued : commands) {
      for (byte[] argument : queued.command().arguments()) {
        bytes += argument.length;
      }
    }
    return bytes;
  }

  /** Whether any queued command has the flag. */
  public boolean has(CommandFlag flag) {
    for (Queued queued : commands) {
      if (queued.spec().is(flag)) {
        return true;
      }
    }
    return false;
  }

  /** Whether any queued command needs a script thread. */
  public boolean runsScripts() {
    return runsScripts;
  }

  /** Whether any queued command is of a kind that may change data. */
  public boolean changesData() {
    return changesData;
  }

  /** The keys the commands name, and those that are watched. */
  public Set<Key> keys() {
    return Collections.unmodifiableSet(keys);
  }

  /** The keys named by those commands that may change data. */
  public List<Key> writtenKeys() {
    return List.copyOf(writtenKeys);
  }

  /** Some of the commands, with the watched keys. */
  public QueuedTransaction only(Predicate<Queued> chosen) {
    return new QueuedTransaction(database, Lists.filter(commands, chosen), watched);
  }

  /** Other commands in the place of these, with the same watched keys. */
  public QueuedTransaction with(List<Queued> others) {
    return new QueuedTransaction(database, others, watched);
  }

  /** Consecutive parts without watched keys, in which each chosen command is a part by itself. */
  public List<QueuedTransaction> splitAround(Predicate<Queued> chosen) {
    List<QueuedTransaction> parts = new ArrayList<>(1);
    int start = 0;
    for (int end = 1; end <= commands.size(); end++) {
      if (end == commands.size()
          || chosen.test(commands.get(end - 1))
          || chosen.test(commands.get(end))) {
        parts.add(new QueuedTransaction(database, commands.subList(start, end), WatchedKeys.NONE));
        start = end;
      }
    }
    return parts;
  }

  /** This transaction without the chosen commands, and without watched keys. */
  public QueuedTransaction without(Predicate<Queued> chosen) {
    return new QueuedTransaction(
        database, Lists.filter(commands, chosen.negate()), WatchedKeys.NONE);
  }

  /**
   * Whether it may be retried when its outcome is unknown. A read beside a write could return what
   * the first attempt has written. The retry of a batch checks its reads for that.
   */
  public boolean isIdempotent() {
    return areAllIdempotent && !(readsAndWrites && boundaries.isEmpty());
  }

  public boolean readsAndWrites() {
    return readsAndWrites;
  }

  /** Whether any queued command empties a database. */
  public boolean flushes() {
    return Lists.any(commands, queued -> queued.spec().flushes());
  }

  /**
   * Runs the commands as one transaction over their keys, or over the whole keyspace if a command
   * needs it. Where no node can lock that, they run as a script does.
   *
   * @param done receives an empty result if a watched key changed and nothing ran
   */
  public void run(
      CommandContext context,
      Session session,
      Keyspace keyspace,
      Consistency consistency,
      Completion<Optional<Replies>> done) {
    run(context, session, keyspace, consistency, Long.MAX_VALUE, done);
  }

  /** Runs the commands, and aborts if their replies have more than {@code maxReplyBytes}. */
  public void run(
      CommandContext context,
      Session session,
      Keyspace keyspace,
      Consistency consistency,
      long maxReplyBytes,
      Completion<Optional<Replies>> done) {
    boolean usesAllKeys = has(CommandFlag.WHOLE_KEYSPACE) || has(CommandFlag.COUNTS_KEYS);
    // in a cluster only a flush is worth gathering the leases and stopping all other writes
    boolean locksAll = usesAllKeys && keyspace.canLockAll() && (keyspace.isLocal() || flushes());
    TransactionRunner runner =
        runsScripts() || (usesAllKeys && !locksAll) ? context.table().transactionRunner() : null;
    Run run = new Run(context, session, keyspace, runner, consistency, maxReplyBytes, done);

    Transaction<Optional<Replies>> work =
        Transaction.of(mayWrite ? Transaction.Kind.ISOLATED : Transaction.Kind.READS_AS_WRITER, run)
            .withClient(session.caching().origin(), retryGuardOf(session), null)
            .withFence(session.fence());
    if (runner != null) {
      runner.transact(keyspace, List.copyOf(keys()), consistency, work, run);
    } else if (usesAllKeys) {
      keyspace.transactExclusively(work, run);
    } else {
      keyspace.transact(keys(), consistency, work, run);
    }
  }

  private @Nullable RetryGuard retryGuardOf(Session session) {
    RetryGuard guard = session.retryGuard();
    return guard == null || guard.isLater() ? guard : guard.replying(replyBasis());
  }

  /**
   * What the replies depend on. An EXPIRE may have found no key in an attempt whose other commands
   * took effect, so a retry must find the same contents. That is not needed for a command of a
   * batch that no other follows on its key.
   */
  private ReplyBasis replyBasis() {
    ReplyBasis all = ReplyBasis.NOTHING;
    // for each key that a later command writes, whether these change only its expiry
    Map<Key, Boolean> later = new HashMap<>();
    Set<Key> readLater = new HashSet<>();
    for (int i = commands.size() - 1; i >= 0; i--) {
      CommandSpec spec = commands.get(i).spec();
      List<Key> own = commands.get(i).keys(database);
      boolean isLast = !Lists.any(own, key -> later.containsKey(key) || readLater.contains(key));
      if (spec.changesData()) {
        boolean isExpiry = spec.replyBasis() == ReplyBasis.EXISTENCE;
        boolean isMember = (i == 0 || boundaries.get(i)) && boundaries.get(i + 1);
        all = all.and(isExpiry && !(isMember && isLast) ? ReplyBasis.CONTENTS : spec.replyBasis());
        own.forEach(key -> later.merge(key, isExpiry, Boolean::logicalAnd));
      } else {
        readLater.addAll(own);
        all = all.and(basisOfRead(spec, own, later));
      }
    }
    return all;
  }

  /** What a read needs of the rows that the first attempt has changed after it. */
  private ReplyBasis basisOfRead(CommandSpec read, List<Key> own, Map<Key, Boolean> later) {
    if (boundaries.isEmpty()) {
      return read.replyBasis();
    }
    if (!Lists.any(own, later::containsKey)) {
      return ReplyBasis.NOTHING;
    }
    return read.group() != CommandGroup.GENERIC
            && Lists.all(own, key -> later.getOrDefault(key, true))
        ? ReplyBasis.CONTENTS
        : ReplyBasis.PRIOR_STATE;
  }

  /** One run; a completion, so that unused replies are released. */
  private final class Run
      implements Transaction<Optional<Replies>>, Completion<Optional<Replies>>, EarlyReply.Source {
    private final CommandContext context;
    private final Session session;
    private final Keyspace keyspace;
    private final @Nullable TransactionRunner runner;
    private final long maxReplyBytes;
    private final Consistency consistency;
    private final Completion<Optional<Replies>> done;
    private final int firstDatabase;

    private final boolean isRetry;

    /** A retry runs whole, because no guard would keep the rest from running twice. */
    private final boolean mayEndEarly;

    private final List<Runnable> afterCommit = new ArrayList<>(0);

    /** The indexes of the commands that any run has completed. */
    private final BitSet completed = new BitSet();

    private final PostponedLines lines = new PostponedLines();

    /** The charge of the edits, and of the replies until the client's connection takes them. */
    private final Charge charge;

    private long editBytes;
    private long heldEditBytes;

    private @Nullable Amendments amendments;

    private @Nullable ReplyBuffer written;

    Run(
        CommandContext context,
        Session session,
        Keyspace keyspace,
        @Nullable TransactionRunner runner,
        Consistency consistency,
        long maxReplyBytes,
        Completion<Optional<Replies>> done) {
      this.context = context;
      this.session = session;
      this.keyspace = keyspace;
      this.runner = runner;
      this.maxReplyBytes = maxReplyBytes;
      this.consistency = consistency;
      this.done = done;
      this.firstDatabase = session.database();
      this.charge = session.connection().memory().forRequests();
      RetryGuard guard = session.retryGuard();
      this.isRetry = guard != null && !guard.isLater();
      this.mayEndEarly = !boundaries.isEmpty() && !isRetry;
    }

    /** Commands on the state of the client or the node would take effect twice. */
    @Override
    public boolean isRestartable() {
      return runner == null && onlyUsesKeys;
    }

    @Override
    public Optional<Replies> run(Transaction.View view) {
      release();
      afterCommit.clear();
      if (!isRestartable()) {
        lines.discard(); // otherwise a completed command is not reported again
      }
      session.database(firstDatabase); // an earlier run may have selected another
      for (Key key : watched.keys()) {
        if (watched.isTouched(key, view)) {
          return Optional.empty();
        }
      }
      session.multi().executing(commands.size(), bytes());
      try {
        Replies replies = runCommands(view);
        if (runner == null && keyspace.isLocal()) {
          runDeferred(); // under the locks, so that messages have the order of the commits
        }
        return Optional.of(replies);
      } finally {
        session.multi().transactionChanged();
      }
    }

    private void defer(Runnable task, long bytes) {
      if (runner == null || !runner.afterCommit(task, bytes)) {
        afterCommit.add(task);
      }
    }

    private Amendments amendments() {
      if (amendments == null) {
        amendments = new Amendments();
      }
      return amendments;
    }

    private void runDeferred() {
      afterCommit.forEach(Runnable::run);
      afterCommit.clear();
    }

    private Replies runCommands(Transaction.View view) {
      ReplyBuffer buffer = ReplyBuffer.pooled(charge);
      written = buffer;
      ReplyWriter writer = new ReplyWriter(buffer, session.respVersion());
      List<Long> lengths = new ArrayList<>(commands.size());
      long beganNanos = mayEndEarly ? nanoTime() : 0;
      ReplyTarget target =
          new ReplyTarget() {
            @Override
            public void deliver(Reply reply) {
              reply.writeTo(writer);
            }

            // A very long read aborts a batch before its reply is made, and then runs alone.
            @Override
            public boolean isRemote() {
              return !boundaries.isEmpty();
            }
          };
      for (Queued queued : commands) {
        if (endsAfter(lengths.size(), beganNanos, buffer.readableBytes())) {
          break;
        }
        long before = buffer.readableBytes();
        writer.version(session.respVersion());

        TransactionKeyspace inside =
            new TransactionKeyspace(view, keyspace.replicas(), this::defer, lines::add);
        inside.heldBytes(charge.bytes());
        Denial denial = queued.denial();
        if (queued.publishes()) {
          int index = lengths.size();
          inside.amendment(() -> amendments().add(index));
        }
        if (denial == null) {
          inside.hasReported(isRestartable() && completed.get(lengths.size()));
          view.runPart(() -> {
            context.run(queued.command(), session, inside, consistency, target);
            completed.set(lengths.size());
          });
        } else {
          context.checks().access().refused(session, denial, Context.MULTI);
          context.refuse(queued.command(), CommandException.refusal(denial.replyInExec()), target);
        }
        if (queued.isTransactional()) {
          inside.throwIfAborted();
        }
        holdEdits(inside.editBytes());
        if (isRetry && inside.hasFailed()) {
          throw RetryGuard.mayHaveBeenApplied(); // the command may have succeeded the first time
        }
        if (buffer.readableBytes() > maxReplyBytes) {
          throw CommandException.limit(ErrorReplies.TOO_LONG);
        }
        lengths.add(buffer.readableBytes() - before);
      }
      return new Replies(buffer, lengths);
    }

    /** As for a single command, a few edits need not be counted. */
    private void holdEdits(long bytes) {
      editBytes += bytes;
      long missing = editBytes - heldEditBytes;
      if (missing > WorkCharge.UNCOUNTED_BYTES) {
        if (!charge.tryReserve(missing)) {
          ClientConnection connection = session.connection();
          throw CommandException.limit(
              connection
                  .memory()
                  .refusalOfRequest(connection.requestBytes() + charge.bytes() + missing));
        }
        heldEditBytes = editBytes;
      }
    }

    /** A restarted run covers the commands that an earlier one has reported. */
    private boolean endsAfter(int count, long beganNanos, long replyBytes) {
      return mayEndEarly
          && mayEndAfter(count)
          && !(isRestartable() && count < completed.length())
          && (replyBytes >= ENOUGH_BATCH_BYTES || nanoTime() - beganNanos >= MAX_BATCH_NANOS);
    }

    private long nanoTime() {
      return context.reports().nanoClock().getAsLong();
    }

    /** Messages must not be published before the transaction has its majority. */
    @Override
    public @Nullable EarlyReply earlyReply() {
      return runner == null && afterCommit.isEmpty() && amendments == null
          ? EarlyReply.of(done)
          : null;
    }

    @Override
    public void success(Optional<Replies> replies) {
      charge.close();
      lines.write();
      runDeferred();
      if (amendments == null) {
        done.success(replies);
      } else {
        amendments.apply(replies.orElseThrow(), amended -> done.success(Optional.of(amended)));
      }
    }

    @Override
    public void enters(Stage stage) {
      done.enters(stage);
    }

    @Override
    public void failure(Throwable cause) {
      if (changesData && WriteOutcome.of(cause) != WriteOutcome.NOT_APPLIED) {
        lines.write(); // the commands may have taken effect, and a batch does not run again
      }
      release();
      charge.close();
      session.database(firstDatabase);
      done.failure(
          isLimit(cause)
              ? CommandException.refusal(ErrorReplies.execAbort(ErrorReplies.textOf(cause)))
              : cause);
    }

    /** Whether a failure is a limit whose code would not tell that nothing was done. */
    private static boolean isLimit(Throwable cause) {
      return cause instanceof CommandException error
          ? error.isLimit() && error.code().equals("ERR")
          : cause instanceof ReplyMemoryException
              || (cause instanceof StoreException store
                  && store.kind() == StoreException.Kind.TOO_LARGE);
    }

    private void release() {
      charge.release(heldEditBytes);
      heldEditBytes = 0;
      editBytes = 0;
      ReplyBuffer buffer = written;
      if (buffer != null) {
        buffer.release();
        written = null;
      }
    }
  }
}
