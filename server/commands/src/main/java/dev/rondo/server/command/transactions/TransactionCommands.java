package dev.rondo.server.command.transactions;

import static dev.rondo.server.command.table.CommandFlag.ALLOW_BUSY;
import static dev.rondo.server.command.table.CommandFlag.CONTROLS_TRANSACTION;
import static dev.rondo.server.command.table.CommandFlag.ENDS_TRANSACTION;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.KEEPS_CACHING_FLAG;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.SKIP_SLOWLOG;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.TRANSACTIONS;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TransactionState;
import dev.rondo.server.session.WatchTable;
import dev.rondo.server.session.WatchedKeys;
import dev.rondo.storage.key.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Declares MULTI, DISCARD, WATCH and UNWATCH; EXEC's work is in {@link ExecCommand}. */
public final class TransactionCommands {
  private final @Nullable WatchTable table;

  /** For a cluster, whose tombstones show every change. */
  public TransactionCommands() {
    this.table = null;
  }

  /** For a single node. */
  public TransactionCommands(WatchTable table) {
    this.table = table;
  }

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("multi", 1, TRANSACTIONS, TransactionCommands::multi)
            .flags(
                NOSCRIPT,
                LOADING,
                STALE,
                FAST,
                ALLOW_BUSY,
                CONTROLS_TRANSACTION,
                KEEPS_CACHING_FLAG)
            .since("1.2.0")
            .summary("Begins a transaction: what follows is queued until EXEC."),
        CommandSpec.named("exec", 1, TRANSACTIONS, ExecCommand::exec)
            .flags(NOSCRIPT, LOADING, STALE, SKIP_SLOWLOG, CONTROLS_TRANSACTION, ENDS_TRANSACTION)
            .since("1.2.0")
            .complexity("Depends on the queued commands")
            .summary("Runs the queued commands at once."),
        CommandSpec.named("discard", 1, TRANSACTIONS, TransactionCommands::discard)
            .flags(NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY, CONTROLS_TRANSACTION)
            .since("2.0.0")
            .complexity("O(N) with N queued commands")
            .summary("Forgets the queued commands."),
        CommandSpec.named("watch", -2, TRANSACTIONS, this::watch)
            .flags(NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY, CONTROLS_TRANSACTION)
            .keys(KeySpec.allFrom(1, 1, "RO"))
            .since("2.2.0")
            .complexity("O(1) for each key")
            .summary("Makes the next EXEC do nothing if one of the keys has changed by then."),
        CommandSpec.named("unwatch", 1, TRANSACTIONS, TransactionCommands::unwatch)
            .flags(NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY)
            .since("2.2.0")
            .summary("Forgets the watched keys."));
  }

  private static void multi(Invocation call) {
    Session session = call.session();
    if (session.multi().transaction() != null) {
      throw CommandException.refusal("ERR MULTI calls can not be nested");
    }
    session.multi().transaction(new TransactionState());
    call.replyOk();
  }

  private static void discard(Invocation call) {
    Session session = call.session();
    if (session.multi().transaction() == null) {
      throw CommandException.refusal("ERR DISCARD without MULTI");
    }
    session.multi().transaction(null);
    session.multi().unwatch();
    call.replyOk();
  }

  private static void unwatch(Invocation call) {
    call.session().multi().unwatch();
    call.replyOk();
  }

  private void watch(Invocation call) {
    Session session = call.session();
    if (session.multi().transaction() != null) {
      throw CommandException.refusal("ERR WATCH inside MULTI is not allowed");
    }
    List<Key> keys = call.keys();
    WatchedKeys watched = session.multi().watching(keys);
    if (watched == null) {
      throw CommandException.refusal(
          session.connection().memory().refusalOfState("more watched keys"));
    }
    call.transact(
        keys,
        view -> {
          Map<Key, WatchedKeys.State> states = new LinkedHashMap<>();
          for (Key key : keys) {
            states.put(key, WatchedKeys.State.of(key, view));
            if (table != null) {
              watched.listIn(table, key);
            }
          }
          return states;
        },
        (states, out) -> {
          watched.add(states);
          out.ok();
        });
  }
}
