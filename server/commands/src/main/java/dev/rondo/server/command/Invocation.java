package dev.rondo.server.command;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.EarlyReply;
import dev.rondo.cluster.data.keyspace.DescribedTransaction;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.LargeValues;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.WriteOrder;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyMemoryException;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.dispatch.CommandContext;
import dev.rondo.server.command.dispatch.RequestOutcome;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.LongReply;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.replies.StreamTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.waiting.AttemptResult;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Timeline;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import dev.rondo.storage.entry.ArrayElements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of a command: its arguments, the client that sent it, the keyspace it works on, and its
 * pending reply.
 *
 * <p>A handler either calls {@link #reply} or starts exactly one operation on the keyspace and says
 * how its result is written; failures become error replies by themselves.
 */
public final class Invocation {
  private final CommandContext context;
  private final Command command;
  private final Session session;
  private final Keyspace keyspace;
  private final Consistency consistency;
  private final ReplyTarget target;
  private final long startedNanos;
  private final @Nullable Timeline timeline;
  private final @Nullable RetryGuard retryGuard;

  /** This call's position among its client's writes; null for a read, and inside EXEC. */
  private final WriteOrder.@Nullable Turn turn;

  /** Null until work starts that may gather memory. */
  private @Nullable WorkCharge workCharge;

  private long replyBytes;
  private boolean repliesError;

  public Invocation(
      CommandContext context,
      Command command,
      Session session,
      Keyspace keyspace,
      Consistency consistency,
      ReplyTarget target) {
    this.context = context;
    this.command = command;
    this.session = session;
    this.keyspace = keyspace;
    this.consistency = consistency;
    this.target = target;
    this.startedNanos = session.stopwatch().start(context.reports().nanoClock());
    this.timeline = command.timeline();
    if (timeline != null) {
      timeline.enter(Stage.EXECUTION, startedNanos);
    }
    RetryGuard guard = session.retryGuard();
    this.retryGuard = guard == null ? null : guard.replying(spec().replyBasis());
    this.turn = mayWait() && spec().takesTurn() ? session.nextTurn() : null;
  }

  /** The dispatcher, for commands that run or describe other commands. */
  public CommandContext context() {
    return context;
  }

  public CommandSpec spec() {
    return command.spec();
  }

  public Command command() {
    return command;
  }

  public Session session() {
    return session;
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  public Consistency consistency() {
    return consistency;
  }

  /** The size thresholds from which this call works in steps. */
  public LargeValues largeValues() {
    return keyspace.largeValues(consistency);
  }

  /** Whether this call is a client's request, and not a command of its transaction or script. */
  public boolean isRequest() {
    return timeline != null;
  }

  /** The rest of this call is a wait that the client has asked for, and that is not slow. */
  public void waitsOnPurpose() {
    command.waitsOnPurpose();
  }

  /** Whether the reply may be deferred. False inside EXEC, which needs all replies when it ends. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public boolean mayWait() {
    return keyspace == context.keyspace();
  }

  /**
   * The slots that a scan or count covers; null for all. Cluster clients ask every master and
   * combine the replies. Transactions and scripts may run on any node, so they see all slots.
   */
  public @Nullable BitSet coveredSlots() {
    return session.connection().isDirect() && mayWait()
        ? context.coveredSlots(command, session)
        : null;
  }

  /** How many arguments there are, the command's name included. */
  public int argumentCount() {
    return arguments().length;
  }

  /** All arguments, the command's name first; must not be changed. */
  public byte[][] arguments() {
    return command.arguments();
  }

  /** The keys that the arguments name, in the client's database. */
  public List<Key> keys() {
    return command.keys(session.database());
  }

  /** How many bytes the arguments have. */
  public long requestBytes() {
    return command.sizeBytes();
  }

  /** How many bytes the reply has; known when it was written. */
  public long replyBytes() {
    return replyBytes;
  }

  /** An argument; 0 is the command's name. Must not be changed. */
  public byte[] argument(int i) {
    return arguments()[i];
  }

  /** An argument as text, one character per byte, so that any bytes decode without loss. */
  public String text(int i) {
    return Bytes.text(arguments()[i]);
  }

  /** Whether an argument is this word, ignoring case. */
  public boolean argumentIs(int i, String word) {
    return Arguments.is(argument(i), word);
  }

  /** An argument as a key in the client's database. */
  public Key key(int i) {
    return command.key(session.database(), i);
  }

  /** Sends a reply. If it throws before writing anything, sends that error instead. */
  public void reply(Reply reply) {
    new Answer<Reply>(Reply::writeTo).success(reply);
  }

  /**
   * To be called when an error is written into the reply.
   *
   * @param isNew false for another command's error, which has already been counted
   */
  public void errorInReply(String error, boolean isNew) {
    repliesError = true;
    if (isNew) {
      context.reports().observer().errorReplied(error);
    }
  }

  /** Whether there is an error in the reply. */
  public boolean repliesError() {
    return repliesError;
  }

  /** Replies even if CLIENT REPLY has turned replies off, as for a pushed message. */
  public void replyAlways(Reply reply) {
    endWork();
    target.deliverAlways(out -> write(reply, out));
  }

  /** Answers OK. */
  public void replyOk() {
    reply(ReplyWriter::ok);
  }

  /** For a prefix such as AT: the command behind it. */
  public Command wrapped() {
    return context.table().unwrapped(command);
  }

  /**
   * Runs another command in place of this one; its reply becomes this call's.
   *
   * @param asked the consistency that the request specifies
   */
  public void dispatchAs(Command other, ConsistencyChoice asked) {
    endWork();
    if (context.dispatch(session, other.timedBy(timeline), asked, target)
        == RequestOutcome.HELD_BACK) {
      throw CommandException.refusal(
          "BUSY commands are held back by CLIENT PAUSE, try again later");
    }
  }

  /** Replies with the error for a failure. */
  public void fail(Throwable failure) {
    endWork();
    target.deliverFailure(failure, out -> writeError(failure, out));
  }

  private void write(Reply reply, ReplyWriter out) {
    write(Reply::writeTo, reply, out);
  }

  private <T extends @Nullable Object> void write(
      BiConsumer<T, ReplyWriter> reply, T result, ReplyWriter out) {
    long before = out.buffer().readableBytes();
    try {
      reply.accept(result, out);
    } catch (RuntimeException e) {
      if (e instanceof ReplyMemoryException
          || (e instanceof CommandException error && error.isLimit())) {
        out.buffer().truncate(before);
      } else if (out.buffer().readableBytes() != before) {
        throw e;
      }
      writeError(e, out);
      return;
    }
    replyBytes += out.buffer().readableBytes() - before;
    report(null);
  }

  /** Writes an encoded part of a long reply. */
  void writePart(List<byte[]> part, ReplyWriter out) {
    for (byte[] bytes : part) {
      out.buffer().appendPart(bytes);
      replyBytes += bytes.length;
    }
  }

  private void writeError(Throwable cause, ReplyWriter out) {
    if (keyspace instanceof EnclosingTransaction transaction) {
      transaction.commandFailed(cause);
    }
    String error = ErrorReplies.textOf(cause);
    out.error(Bytes.of(error));
    report(error);
  }

  private void report(@Nullable String error) {
    long nanos = elapsedNanos();
    if (!isReported()) {
      context.reports().completed(this, nanos, error);
    }
  }

  private boolean isReported() {
    return !mayWait()
        && keyspace instanceof EnclosingTransaction transaction
        && transaction.hasReported();
  }

  private long elapsedNanos() {
    long endNanos = session.stopwatch().end(context.reports().nanoClock());
    if (timeline != null) {
      timeline.enter(Stage.QUEUE, endNanos);
    }
    return endNanos - startedNanos;
  }

  /** Reads a key with its contents and replies; the entry is null if the key is missing. */
  public void read(Key key, BiConsumer<@Nullable Entry, ReplyWriter> reply) {
    read(key, reply, null);
  }

  /** Reads a key and replies. The reply may contain all of a large value, and be sent in parts. */
  public void readLong(Key key, Function<@Nullable Entry, LongReply> reply) {
    read(key, (entry, out) -> reply.apply(entry).writeAll(out), reply);
  }

  /** Reads a key and replies, using {@code inParts} for a large collection or a string in parts. */
  public void read(
      Key key,
      BiConsumer<@Nullable Entry, ReplyWriter> reply,
      @Nullable Function<Entry, LongReply> inParts) {
    noteUse(key);
    keyspace.read(key, true, consistency, new EntryAnswer(key, reply, inParts));
  }

  /** The completion of a read. It counts the look-up when the reply is written. */
  @SuppressWarnings("NullAway") // takes null: the checker ignores type arguments
  private final class EntryAnswer extends Answer<@Nullable Entry> {
    private final @Nullable Key key;
    private final @Nullable Function<Entry, LongReply> inParts;
    private boolean isCounted;

    /**
     * @param key for {@code keymiss}; null for none
     */
    EntryAnswer(
        @Nullable Key key,
        BiConsumer<@Nullable Entry, ReplyWriter> whole,
        @Nullable Function<Entry, LongReply> inParts) {
      super(whole);
      this.key = key;
      this.inParts = inParts;
    }

    /**
     * Forbids a second read if the call has a turn: ending the turn would let later commands
     * overtake that read.
     */
    @Override
    public boolean mayReadAgain() {
      return turn == null;
    }

    private void count(boolean found) {
      if (!isCounted) {
        isCounted = true;
        noteLookup(found);
      }
    }

    @Override
    public void success(@Nullable Entry entry) {
      if (entry != null && inParts != null && ReplyStream.isLong(entry, Integer.MAX_VALUE)) {
        count(true);
        replyLong(entry.owned(), inParts); // a sparse string is small, and its reply is long
      } else if (entry != null && entry.isTemporary()) {
        replyEncodedNow(out -> accept(entry, out));
      } else {
        super.success(entry);
      }
    }

    @Override
    public void accept(@Nullable Entry entry, ReplyWriter out) {
      count(entry != null);
      if (entry == null && key != null) {
        keyspace.happened(key, KeyEvent.MISSED);
      }
      // an array's elements are few, and are used without copies
      if (entry != null
          && entry.elements() instanceof MapElements all
          && !(all instanceof ArrayElements)) {
        var _ =
            WorkCharge.during(
                Invocation.this,
                () -> {
                  super.accept(entry, out);
                  return true;
                });
      } else {
        super.accept(entry, out);
      }
    }
  }

  private void replyLong(Entry entry, Function<Entry, LongReply> inParts) {
    endWork();
    LongReply reply;
    try {
      reply = inParts.apply(entry);
      if (target.isRemote()) {
        ReplyStream.requireFitsMessage(entry, reply.elements());
      }
      StreamTarget stream = target.stream();
      if (stream != null && ReplyStream.isLong(entry, reply.elements())) {
        new ReplyStream(this, stream, entry, reply).start();
        return;
      }
    } catch (RuntimeException e) {
      fail(e);
      return;
    }
    replyEncodedNow(reply::writeAll);
  }

  /** Encodes the reply immediately, for data that will no longer be readable when it is sent. */
  private void replyEncodedNow(Reply reply) {
    List<byte[]> encoded;
    ReplyBuffer buffer = session.connection().newReplyBuffer();
    try {
      reply.writeTo(new ReplyWriter(buffer, session.respVersion()));
      encoded = buffer.takeParts();
    } catch (RuntimeException e) {
      fail(e);
      return;
    } finally {
      buffer.release();
    }
    reply(
        Reply.holding(
            encoded.stream().mapToLong(part -> part.length).sum(),
            out -> encoded.forEach(out::encoded)));
  }

  /** Reads existence, type, version and expiry of a key; the entry may be unloaded. */
  public void readVersion(Key key, BiConsumer<@Nullable Entry, ReplyWriter> reply) {
    keyspace.read(key, false, consistency, new EntryAnswer(key, reply, null));
  }

  /** Reads a key, with or without its elements, and replies without a {@code keymiss} event. */
  public void inspect(
      Key key, boolean needsElements, BiConsumer<@Nullable Entry, ReplyWriter> reply) {
    keyspace.read(key, needsElements, consistency, new EntryAnswer(null, reply, null));
  }

  /** Reads a key for statistics, without a {@code keymiss} event; see {@link Keyspace#estimate}. */
  public void estimate(Key key, BiConsumer<@Nullable Entry, ReplyWriter> reply) {
    keyspace.estimate(key, consistency, new EntryAnswer(null, reply, null));
  }

  /** Records an access to a key, if the eviction policy needs it. */
  private void noteUse(Key key) {
    if (context.checks().dataLimit().countsUses() && !session.noTouch()) {
      context.checks().dataLimit().used(key);
    }
  }

  /** Counts a look-up of a key for the statistics; {@link #read} does it by itself. */
  public void noteLookup(boolean found) {
    if (!isReported()) {
      context.reports().observer().lookedUp(found);
    }
  }

  /** Changes a key and answers with the result. */
  public <T extends @Nullable Object> void update(
      Key key, Update<T> update, BiConsumer<T, ReplyWriter> reply) {
    noteUse(key);
    keyspace.update(key, consistency, by(update), answering(reply));
  }

  /** Runs a transaction on several keys and replies with the result. */
  public <T extends @Nullable Object> void transact(
      List<Key> keys, Transaction<T> work, BiConsumer<T, ReplyWriter> reply) {
    transact(keys, work, answering(reply));
  }

  /** Works on several keys at once, as one step of the command. */
  public <T extends @Nullable Object> void transact(
      List<Key> keys, Transaction<T> work, Completion<T> done) {
    keys.forEach(this::noteUse);
    keyspace.transact(keys, consistency, by(work), done);
  }

  /** See {@link Keyspace#transactInSteps}. */
  public <T extends @Nullable Object> void transactInSteps(
      List<Key> keys, Transaction<T> work, Completion<T> done) {
    keyspace.transactInSteps(keys, consistency, by(work), done);
  }

  /**
   * Runs one attempt of a blocking command, or its non-blocking variant, atomically on several
   * keys, and replies with the result.
   *
   * @param work returns no result, and changes nothing, if there is no data
   * @param nothing the reply to a client that does not wait
   */
  public <T> void attempt(
      List<Key> keys,
      Transaction<Optional<T>> work,
      BiConsumer<T, ReplyWriter> reply,
      Reply nothing) {
    attemptAgain(
        keys,
        view -> work.run(view).map(AttemptResult::found).orElseGet(AttemptResult::nothing),
        reply,
        nothing);
  }

  /**
   * Runs one attempt of a blocking command, as {@link #attempt} does. The work may also set the
   * arguments of the next attempt.
   */
  public <T> void attemptAgain(
      List<Key> keys,
      Transaction<AttemptResult<T>> work,
      BiConsumer<T, ReplyWriter> reply,
      Reply nothing) {
    keyspace.transact(
        keys,
        consistency,
        by(work),
        new Completion<>() {
          @Override
          public void success(AttemptResult<T> attempt) {
            T found = attempt.found();
            if (found != null) {
              answering(reply).success(found);
              return;
            }
            endWork();
            byte[][] again = attempt.again();
            if (spec().waiting() == null) {
              reply(nothing);
            } else if (again == null) {
              target.deliverNothing(out -> write(nothing, out));
            } else {
              target.deliverNothing(again, out -> write(nothing, out));
            }
          }

          @Override
          public void enters(Stage stage) {
            command.enter(stage);
          }

          @Override
          public void failure(Throwable cause) {
            fail(cause);
          }
        });
  }

  private <T extends @Nullable Object> Update<T> by(Update<T> update) {
    Update<T> charged = update.needsElements() ? workCharge().charging(update) : update;
    return Update.withClient(
        session.caching().origin(), retryGuard, turn, Update.withFence(fence(), charged));
  }

  /**
   * Attaches the client's origin, retry guard, turn and fence to the work. The command's flags
   * decide the kind of work, unless the work declares one itself.
   */
  private <T extends @Nullable Object> Transaction<T> by(Transaction<T> work) {
    Transaction.Kind kind =
        work.kind() == Transaction.Kind.WRITES ? spec().kindOfWork() : work.kind();
    // each command of a script has its own charge
    Transaction<T> charged =
        spec().transactionRunner() == null ? workCharge().charging(work) : work;
    return new DescribedTransaction<>(
        charged, kind, session.caching().origin(), retryGuard, turn, work.lock(), fence());
  }

  /** For work that gathers memory outside an update of contents, a transaction, or a read. */
  public WorkCharge workCharge() {
    if (workCharge == null) {
      workCharge = new WorkCharge(this);
    }
    return workCharge;
  }

  /**
   * The fence of this call's write. Inside EXEC or a script there is none, because the enclosing
   * transaction has it.
   */
  private Fence fence() {
    return mayWait() ? session.fence() : Fence.NONE;
  }

  /**
   * Starts work that does not use the methods above, once the client's earlier writes have taken
   * effect.
   *
   * @param start receives the turn; ending it lets later writes run before this command's reply
   */
  public void inTurn(Consumer<WriteOrder.@Nullable Turn> start) {
    if (turn == null) {
      start.accept(null);
    } else {
      turn.whenDue(() -> start.accept(turn));
    }
  }

  /** The call has its outcome: its work holds no memory any more, and later writes may run. */
  private void endWork() {
    WorkCharge ended = workCharge;
    if (ended != null) {
      ended.end();
      if (!mayWait() && keyspace instanceof EnclosingTransaction transaction) {
        transaction.edited(ended.editBytes());
      }
    }
    if (turn != null) {
      turn.end();
    }
  }

  /** Runs a transaction on the whole keyspace and replies with the result. */
  public <T extends @Nullable Object> void transactExclusively(
      Transaction<T> work, BiConsumer<T, ReplyWriter> reply) {
    keyspace.transactExclusively(work, answering(reply));
  }

  /** A completion that answers with the result, or with the failure. */
  public <T extends @Nullable Object> Completion<T> answering(BiConsumer<T, ReplyWriter> reply) {
    return new Answer<>(reply);
  }

  /**
   * Both the completion of this call's operation and its reply. They are one object, to save an
   * allocation in every request.
   */
  private class Answer<T extends @Nullable Object>
      implements Completion<T>, EarlyReply.Source, Reply, BiConsumer<T, ReplyWriter> {
    private final BiConsumer<T, ReplyWriter> reply;
    private @Nullable T result;

    Answer(BiConsumer<T, ReplyWriter> reply) {
      this.reply = reply;
    }

    @Override
    public boolean borrows() {
      // the end of a turn runs the writes that follow
      return target.writesAtOnce() && (turn == null || (!target.isRemote() && turn.isLast()));
    }

    @Override
    public boolean isAbandoned() {
      return target.isAbandoned();
    }

    @Override
    public @Nullable EarlyReply earlyReply() {
      return target.earlyReply();
    }

    @Override
    public void enters(Stage stage) {
      command.enter(stage);
    }

    @Override
    public void success(T value) {
      result = value;
      endWork();
      target.deliver(this);
    }

    @Override
    public void failure(Throwable cause) {
      fail(cause);
    }

    @Override
    @SuppressWarnings("NullAway") // the result is null only if its type allows that
    public void writeTo(ReplyWriter out) {
      write(this, result, out);
    }

    @Override
    public long heldBytes() {
      return switch (result) {
        case Entry entry -> entry.elements().memoryBytes();
        case Reply inner -> inner.heldBytes();
        case null, default -> workCharge == null ? 0 : workCharge.resultBytes();
      };
    }

    @Override
    public void accept(T value, ReplyWriter out) {
      reply.accept(value, out);
    }
  }
}
