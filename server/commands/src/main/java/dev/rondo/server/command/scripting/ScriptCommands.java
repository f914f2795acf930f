package dev.rondo.server.command.scripting;

import dev.rondo.cluster.Consistency;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.acl.AccessLog.Context;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.EnclosingTransaction;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.access.Denial;
import dev.rondo.server.command.dispatch.DataLimit;
import dev.rondo.server.command.dispatch.MinReplicas;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.scripting.runtime.Execution;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.transactions.TransactionKeyspace;
import dev.rondo.server.redis.lua.CopyBudget;
import dev.rondo.server.redis.lua.LuaData;
import dev.rondo.server.redis.lua.LuaFailure;
import dev.rondo.server.redis.lua.ScriptHost;
import dev.rondo.server.session.Session;
import dev.rondo.storage.key.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Checks the commands that a script calls, and runs them in the script's transaction. One instance
 * per run, used on the run's thread.
 */
final class ScriptCommands implements ScriptHost, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("dev.rondo.script");

  static final String NOT_ALLOWED = "ERR This Redis command is not allowed from script";
  private static final String READ_ONLY =
      "ERR Write commands are not allowed from read-only scripts.";
  private static final String NOT_LOCAL =
      "ERR Script attempted to access a non local key in a cluster node";
  private static final String ABORTED = "the script is aborted";
  private static final int MAX_INLINE_CALLS = 32;
  private static final int VERBOSE = 1;
  private static final int NOTICE = 2;
  private static final int WARNING = 3;

  /**
   * What a run may do.
   *
   * @param readOnly no writes
   * @param refusesData no command that adds data, unless the run has written before: a script is
   *     not stopped half way
   * @param inCluster whether this node is a member of a cluster
   * @param oneSlot only keys that share a slot with the first that was declared
   * @param mayFlush whether all keys can be locked
   * @param declared the keys that were declared
   */
  record Rights(
      boolean readOnly,
      boolean refusesData,
      boolean inCluster,
      boolean oneSlot,
      boolean mayFlush,
      List<Key> declared) {}

  private final Invocation call;
  private final TransactionKeyspace keyspace;
  private final Session session;
  private final Execution execution;
  private final Rights rights;

  private final ScriptReplies replies = new ScriptReplies();
  private boolean hasWritten;
  private int calls;

  /** What the messages take that wait for the end of the script. */
  private long messageBytes;

  /**
   * @param session the script's own session, so that SELECT does not affect the client
   */
  ScriptCommands(
      Invocation call,
      TransactionKeyspace keyspace,
      Session session,
      Execution execution,
      Rights rights) {
    this.call = call;
    this.keyspace = keyspace;
    this.session = session;
    this.execution = execution;
    this.rights = rights;
  }

  /** Whether the script chose RESP3. */
  boolean speaksResp3() {
    return session.respVersion() == RespVersion.RESP3;
  }

  @Override
  public LuaData call(byte[][] arguments, CopyBudget budget) {
    if (keyspace.isAborted()) {
      throw LuaFailure.of(ABORTED);
    }
    Command command = call.context().table().ofScripts().command(arguments);
    CommandSpec spec = command.spec();
    if (!command.isKnown()) {
      throw refused(null, "ERR Unknown Redis command called from script");
    }
    if (execution.isInline() && (execution.needsThread() || !mayRunInline(command))) {
      execution.requireThread();
      throw LuaFailure.of(ABORTED);
    }
    check(command);
    hasWritten |= spec.is(CommandFlag.WRITE);
    if (spec.publishes()) {
      messageBytes += command.sizeBytes();
      budget.take(messageBytes);
    }
    return run(command, budget);
  }

  /**
   * The threads keep the order of messages, and can read any key. Commands that combine values,
   * such as LCS, are slow.
   */
  private boolean mayRunInline(Command command) {
    CommandSpec spec = command.spec();
    if (++calls > MAX_INLINE_CALLS
        || !command.hasArity()
        || spec.is(CommandFlag.PUBSUB)
        || spec.is(CommandFlag.WHOLE_KEYSPACE)
        || spec.is(CommandFlag.COUNTS_KEYS)
        || spec.is(CommandFlag.MAY_TAKE_LONG)
        || (spec.hasKeys()
            && command.keys(session.database()).size() > 1
            && !spec.is(CommandFlag.FAST)
            && spec.group() != CommandGroup.GENERIC)
        || spec.readsUnnamedKeys(command.arguments()).isPresent()) {
      return false;
    }
    return spec.hasKeys()
        ? rights.declared().containsAll(command.usedKeys(session.database()))
        : spec.is(CommandFlag.FAST) && !spec.needsKeyspace();
  }

  /** Refuses a command for a reason of Rondo's own, so that no earlier one takes effect. */
  private LuaFailure aborted(CommandSpec spec, String error) {
    keyspace.commandFailed(CommandException.limit(error));
    return refused(spec, error);
  }

  private LuaFailure refused(@Nullable CommandSpec spec, String error) {
    call.context().reports().rejected(spec, error);
    return LuaFailure.ofCommand(error);
  }

  private void check(Command command) {
    CommandSpec spec = command.spec();
    if (!command.hasArity()) {
      throw refused(spec, "ERR Wrong number of args calling Redis command from script");
    }
    if (spec.is(CommandFlag.NOSCRIPT)) {
      throw refused(spec, NOT_ALLOWED);
    }
    Denial denial = AccessControl.denial(session.access().account(), command);
    if (denial != null) {
      call.context().checks().access().refused(call.session(), denial, Context.LUA);
      throw refused(spec, denial.replyToScript());
    }
    if (rights.readOnly() && command.mayWrite()) {
      throw refused(spec, READ_ONLY);
    }
    if (!hasWritten && call.context().checks().minReplicas().refuses(command, session.database())) {
      throw refused(spec, MinReplicas.REFUSAL);
    }
    if (rights.refusesData() && !hasWritten && spec.is(CommandFlag.DENYOOM)) {
      throw LuaFailure.reply(DataLimit.REFUSAL);
    }
    if (rights.inCluster() && spec.is(CommandFlag.ONE_NODE_ONLY)) {
      throw aborted(spec, "ERR %s is not allowed in cluster mode".formatted(spec));
    }
    if (rights.oneSlot()) {
      if (spec.is(CommandFlag.WHOLE_KEYSPACE)) {
        throw refused(spec, ErrorReplies.crossSlot(spec));
      }
      for (Key key : command.keys(session.database())) {
        if (rights.declared().isEmpty() || key.slot() != rights.declared().getFirst().slot()) {
          throw refused(spec, NOT_LOCAL);
        }
      }
    }
    if (!rights.mayFlush() && spec.flushes()) {
      throw aborted(spec, "ERR " + ErrorReplies.cannotFlush(spec));
    }
    if (rights.inCluster() && call.context().consistencyPolicy().hasSerialKeys()) {
      checkLevels(command);
    }
  }

  /** An undeclared key may need SERIAL. Then the transaction starts again at that level. */
  private void checkLevels(Command command) {
    Consistency needed =
        call.context()
            .consistencyPolicy()
            .withSerialKeys(execution.consistency(), command.usedKeys(session.database()));
    if (!needed.equals(execution.consistency())) {
      execution.raiseTo(needed);
      limitExceeded(ABORTED);
      throw LuaFailure.of(ABORTED);
    }
  }

  private LuaData run(Command command, CopyBudget budget) {
    return replies.of(
        target -> call.context().run(command, session, keyspace, call.consistency(), target),
        session.respVersion(),
        budget);
  }

  /** To be called when the script has ended. */
  @Override
  public void close() {
    replies.close();
  }

  @Override
  public boolean mayRun(byte[][] arguments) {
    Command command = call.context().table().ofScripts().command(arguments);
    if (!command.isKnown()) {
      throw LuaFailure.reply("ERR Invalid command passed to redis.acl_check_cmd()");
    }
    if (!command.hasArity()) {
      throw LuaFailure.reply("ERR Wrong number of args for redis.acl_check_cmd()");
    }
    return AccessControl.denial(session.access().account(), command) == null;
  }

  @Override
  public void respVersion(int version) {
    session.respVersion(version == 3 ? RespVersion.RESP3 : RespVersion.RESP2);
  }

  @Override
  public void log(int level, String message) {
    Level ofLogger =
        switch (level) {
          case WARNING -> Level.WARN;
          case NOTICE -> Level.INFO;
          case VERBOSE -> Level.DEBUG;
          default -> Level.TRACE;
        };
    if (execution.isInline() && LOG.isEnabledForLevel(ofLogger)) {
      execution.requireThread(); // an inline run may be discarded later, but its line would stay
      throw LuaFailure.of(ABORTED);
    }
    if (LOG.isEnabledForLevel(ofLogger) && call.keyspace() instanceof EnclosingTransaction batch) {
      batch.whenItCounts(() -> LOG.atLevel(ofLogger).log("{}", message), message.length());
    } else {
      // at once, which helps with a script that never ends
      LOG.atLevel(ofLogger).log("{}", message);
    }
  }

  @Override
  public @Nullable String interruption(long usedBytes) {
    if (keyspace.isAborted()) {
      return ABORTED;
    }
    String why = execution.interruption(usedBytes);
    if (Execution.TOO_MUCH_MEMORY.equals(why)) {
      limitExceeded(Execution.TOO_MUCH_MEMORY);
    }
    return why;
  }

  @Override
  public void limitExceeded(String why) {
    keyspace.commandFailed(CommandException.limit("ERR " + why));
  }
}
