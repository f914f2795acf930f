package dev.rondo.server.command.scripting.runtime;

import dev.rondo.cluster.Lists;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.command.transactions.QueuedTransaction.Queued;
import dev.rondo.server.redis.lua.LuaState;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * In a cluster, SCRIPT LOAD and SCRIPT FLUSH of a transaction run after its commit. This rewrites
 * the transaction so that each EVALSHA behind them has the result that it has in Redis.
 */
public final class QueuedScripts {
  private static final int SCRIPT = 1;
  private static final byte[] NO_SUCH_HASH = {};

  private final CommandTable table;

  /** The texts that the commands so far have added to the cache, by their hashes. */
  private final Map<String, byte[]> added = new HashMap<>();

  private boolean isFlushed;

  private QueuedScripts(CommandTable table) {
    this.table = table;
  }

  /** Returns a transaction whose EVALSHA commands do not depend on its own changes of the cache. */
  public static QueuedTransaction resolved(QueuedTransaction transaction, CommandTable table) {
    return transaction.has(CommandFlag.EVERYWHERE)
        ? transaction.with(Lists.map(transaction.queue(), new QueuedScripts(table)::next))
        : transaction;
  }

  private Queued next(Queued queued) {
    if (queued.denial() != null) {
      return queued;
    }
    byte[][] arguments = queued.command().arguments();
    switch (queued.spec().name()) {
      case "script|load" -> add(arguments[2]);
      case "eval", "eval_ro" -> add(arguments[SCRIPT]);
      case "script|flush" -> {
        if (ScriptCache.isValidFlush(arguments)) {
          added.clear();
          isFlushed = true;
        }
      }
      case "evalsha", "evalsha_ro" -> {
        return new Queued(resolved(queued.command()), null);
      }
      default -> {}
    }
    return queued;
  }

  private void add(byte[] text) {
    added.put(LuaState.sha1(text), text);
  }

  private Command resolved(Command evalSha) {
    byte[][] arguments = evalSha.arguments().clone();
    byte[] text = added.get(Bytes.text(arguments[SCRIPT]).toLowerCase(Locale.ROOT));
    if (text != null) {
      CommandSpec eval = table.original(evalSha.spec().name().replace("evalsha", "eval"));
      arguments[SCRIPT] = text;
      return new Command(eval, eval.withOwnName(arguments));
    }
    if (isFlushed) {
      arguments[SCRIPT] = NO_SUCH_HASH;
    }
    return new Command(evalSha.spec(), arguments);
  }
}
