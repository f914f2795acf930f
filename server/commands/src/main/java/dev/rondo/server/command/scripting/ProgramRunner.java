package dev.rondo.server.command.scripting;

import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.WriteOrder;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.EnclosingTransaction;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.dispatch.DataLimit;
import dev.rondo.server.command.dispatch.MinReplicas;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.scripting.ScriptCommands.Rights;
import dev.rondo.server.command.scripting.runtime.Execution;
import dev.rondo.server.command.scripting.runtime.InlineScripts;
import dev.rondo.server.command.scripting.runtime.Script;
import dev.rondo.server.command.scripting.runtime.ScriptThread;
import dev.rondo.server.command.scripting.runtime.ScriptThreads;
import dev.rondo.server.command.scripting.runtime.ScriptTransactions;
import dev.rondo.server.command.transactions.TransactionKeyspace;
import dev.rondo.server.redis.lua.LuaOutcome;
import dev.rondo.server.redis.lua.LuaState;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.server.session.Session;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs programs for EVAL and FCALL: checks the call, runs it inline or on a script thread, and
 * replies.
 */
final class ProgramRunner {
  private static final int KEY_COUNT = 2;
  private static final int FIRST_KEY = 3;

  private final ScriptThreads scriptThreads;
  private final ScriptTransactions transactions;
  private final boolean inCluster;
  private final BooleanSupplier needsOneSlot;

  ProgramRunner(
      ScriptThreads scriptThreads,
      ScriptTransactions transactions,
      boolean inCluster,
      BooleanSupplier needsOneSlot) {
    this.scriptThreads = scriptThreads;
    this.transactions = transactions;
    this.inCluster = inCluster;
    this.needsOneSlot = needsOneSlot;
  }

  /** A program's result, and how to reply with it. */
  private record Ended(Program program, LuaOutcome outcome, boolean resp3) {}

  /** How many keys a call names. */
  static int keyCount(Invocation call, String notANumber) {
    long count = Numbers.parseLong(call.argument(KEY_COUNT), notANumber);
    if (count > call.argumentCount() - FIRST_KEY) {
      throw CommandException.refusal("ERR Number of keys can't be greater than number of args");
    }
    return (int) Numbers.atLeast(0, count, "ERR Number of keys can't be negative");
  }

  /**
   * Runs a program and answers with what it returns.
   *
   * @param keyCount the value of numkeys
   */
  void run(Invocation call, Program program, int keyCount, boolean readOnly) {
    boolean mayWrite = !program.is(Script.Flag.NO_WRITES);
    if (readOnly && mayWrite && program.declaresFlags()) {
      throw CommandException.refusal(
          "ERR Can not execute a script with write flag using *_ro command.");
    }
    if (inCluster && program.is(Script.Flag.NO_CLUSTER)) {
      throw CommandException.refusal(
          "ERR Can not run script on cluster, 'no-cluster' flag is set.");
    }
    List<Key> keys = new ArrayList<>();
    for (int i = FIRST_KEY; i < FIRST_KEY + keyCount; i++) {
      keys.add(call.key(i));
    }
    boolean oneSlot = needsOneSlot.getAsBoolean();
    boolean isTogether = call.context().keyspace().canLockAll();
    if (inCluster && Key.areCrossSlot(keys)) {
      if (oneSlot) {
        throw CommandException.refusal(ErrorReplies.CROSS_SLOT);
      }
      if (!isTogether) {
        call.context().reports().observer().spreadScript(program.name());
      }
    }
    if (mayWrite
        && program.declaresFlags()
        && call.context().checks().minReplicas().refuses(keys)) {
      throw CommandException.refusal(MinReplicas.REFUSAL);
    }
    boolean refusesData =
        mayWrite
            && !program.is(Script.Flag.ALLOW_OOM)
            && call.context().checks().refusesData(call.session());
    if (refusesData && program.declaresFlags()) {
      throw CommandException.refusal(DataLimit.REFUSAL);
    }
    boolean onlyReads = readOnly || !mayWrite;
    Rights rights = new Rights(onlyReads, refusesData, inCluster, oneSlot, isTogether, keys);
    InlineScripts.Work<Ended> work =
        (view, lua, execution) -> runOn(view, lua, execution, call, program, rights);
    BiConsumer<Ended, ReplyWriter> reply = (ended, out) -> answer(call, ended, out);
    Transaction.Kind kind = onlyReads ? Transaction.Kind.READS : Transaction.Kind.WRITES;
    Runnable onThreads =
        () ->
            onScriptThread(
                call,
                keys,
                Transaction.of(kind, view -> onThisThread(view, work)),
                call.answering(reply));
    InlineScripts inline = scriptThreads.inline();
    // a read may run on a node that has to fetch its key
    if (call.mayWait()
        && (!onlyReads || call.keyspace().isLocal())
        && inline.admits(
            program.name(), program.sourceBytes(), call.requestBytes(), keys, call.keyspace())) {
      InlineScripts.Run<Ended> run =
          inline.newRun(program.name(), call.consistency(), work, call.answering(reply), onThreads);
      call.inTurn(turn ->
          call.keyspace()
              .transact(
                  keys, call.consistency(), ofClient(call, Transaction.of(kind, run), turn), run));
    } else {
      onThreads.run();
    }
  }

  private static <T> Transaction<T> ofClient(
      Invocation call, Transaction<T> work, WriteOrder.@Nullable Turn turn) {
    return work.withClient(call.session().caching().origin(), null, turn)
        .withFence(call.session().fence());
  }

  private Ended onThisThread(Transaction.View view, InlineScripts.Work<Ended> work) {
    ScriptThread thread = Objects.requireNonNull(scriptThreads.current(), "no script thread");
    return work.run(view, thread.lua(), Objects.requireNonNull(thread.execution()));
  }

  /** Runs work on a script thread (inside EXEC, the current one), and replies with the result. */
  <T> void onScriptThread(
      Invocation call, List<Key> keys, Transaction<T> work, Completion<T> done) {
    if (!(call.keyspace() instanceof TransactionKeyspace)) {
      call.inTurn(turn ->
          transactions.run(
              call.keyspace(), keys, call.consistency(), ofClient(call, work, turn), done));
    } else {
      call.transact(keys, work, done);
    }
  }

  private static Ended runOn(
      Transaction.View view,
      LuaState lua,
      Execution execution,
      Invocation call,
      Program program,
      Rights rights) {
    int keyCount = rights.declared().size();
    ObjLongConsumer<Runnable> whenItCounts =
        call.keyspace() instanceof EnclosingTransaction outer
            ? outer::whenItCounts
            : execution::whenDone;
    TransactionKeyspace keyspace =
        new TransactionKeyspace(
            view, call.keyspace().replicas(), execution::afterCommit, whenItCounts);
    ScriptCommands commands =
        new ScriptCommands(call, keyspace, session(call, view.nowMillis()), execution, rights);
    List<byte[]> arguments = List.of(call.arguments()).subList(FIRST_KEY, call.argumentCount());
    execution.begins(
        new Execution.Running(program.isFunction(), program.name(), List.of(call.arguments())));
    try (commands) {
      program.prepare(lua, execution);
      LuaOutcome outcome =
          program.run(
              lua,
              arguments.subList(0, keyCount),
              arguments.subList(keyCount, arguments.size()),
              commands);
      keyspace.throwIfAborted(); // the script may have caught the error
      return new Ended(program, outcome, commands.speaksResp3());
    } finally {
      execution.ended();
    }
  }

  /** A script's SELECT and protocol version do not affect its client. */
  private static Session session(Invocation call, long nowMillis) {
    Session client = call.session();
    Session session =
        Session.ofRequest(client.id(), client.connection(), nowMillis, client.access().account());
    session.access().logIn(client.access().account());
    session.database(client.database());
    session.name(client.name());
    session.ofScript();
    return session;
  }

  private static void answer(Invocation call, Ended ended, ReplyWriter out) {
    if (ended.outcome() instanceof LuaOutcome.Returned returned) {
      new LuaReply(call, out, ended.resp3()).write(returned.value());
    } else if (ended.outcome() instanceof LuaOutcome.Failed failed) {
      String where =
          failed.source() == null ? "" : ", on %s:%d".formatted(failed.source(), failed.line());
      String error = "%s script: %s%s.".formatted(failed.error(), ended.program().name(), where);
      call.errorInReply(error, !failed.ofCommand());
      out.error(Bytes.of(error));
    }
  }
}
