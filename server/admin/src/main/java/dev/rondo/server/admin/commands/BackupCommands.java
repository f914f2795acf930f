package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandFlag.WRITE;
import static dev.rondo.server.command.table.CommandGroup.RONDO;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.server.admin.backup.NodeBackups;
import dev.rondo.server.admin.backup.Overwrite;
import dev.rondo.server.admin.backup.PutResult;
import dev.rondo.server.admin.backup.SavedParts;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.MapElements;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * BACKUP, a command of Rondo's own for {@code rondo backup} and {@code rondo restore}. PUT stores a
 * key of a backup as an ordinary write, so that a backup can be restored into any cluster. {@link
 * BackupWriteCommands} has the subcommands that write backups.
 */
public final class BackupCommands {
  private final NodeBackups backups;

  /**
   * @param backups writes this node's parts
   */
  public BackupCommands(NodeBackups backups) {
    this.backups = backups;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.container(
                "backup",
                RONDO,
                restoring("backup|put", -4, "OW", BackupCommands::put)
                    .complexity("O(N) with N bytes in the value")
                    .summary("Restores a key from a backup, unless it has a newer write."),
                restoring("backup|append", 5, "RW", BackupCommands::append)
                    .complexity("O(N) with N bytes in the part")
                    .summary("Adds the next part to a large value that is being restored."),
                restoring("backup|finish", 4, "RW", BackupCommands::finish)
                    .summary("Ends the restore of a large value."),
                CommandSpec.named("backup|help", 2, RONDO, help())
                    .flags(LOADING, STALE)
                    .summary("Explains the subcommands."))
            .with(new BackupWriteCommands(backups).subcommands().toArray(CommandSpec[]::new))
            .complexity("Depends on the subcommand")
            .summary("Writes backups and restores them."));
  }

  private static CommandSpec restoring(String name, int arity, String access, Handler handler) {
    return CommandSpec.named(name, arity, RONDO, handler)
        .flags(WRITE, DENYOOM, ADMIN, NOSCRIPT)
        .idempotent()
        .keys(KeySpec.at(2, access, "update"));
  }

  private static Handler help() {
    return HelpReply.of(
        "BACKUP",
        "WRITE <name> [DIRECTORY <path>] [KEEP <count>] [FULL]",
        "    Write this node's part of a backup, below the directory that backup-dir names.",
        "    KEEP deletes this node's older backups; FULL copies files instead of linking them.",
        "PREPARE <name> [DIRECTORY <path>] [FULL]",
        "    Begin this node's part of a snapshot of the cluster.",
        "STEP <name> HOLD|CUT|WRITE|CANCEL",
        "    Pause all changes, fix the contents of the part, write it, or abandon it.",
        "RING",
        "    Show which nodes a complete backup needs.",
        "COMMIT <name> <summary> [DIRECTORY <path>] [KEEP <count>]",
        "    Record that a backup is complete. KEEP deletes the cluster's older backups.",
        "LIST [DIRECTORY <path>]",
        "    List the backups, the latest first.",
        "APPEND <key> <row> <count>",
        "    Add a part to a large value of which so many elements were restored.",
        "FINISH <key> <unix-time-milliseconds>",
        "    End the restore of a large value, and set its expiry.",
        "PUT <key> <row> [REPLACE|EXISTING] [DRYRUN]",
        "    Restore a key from a backup. Without REPLACE a newer write is kept. EXISTING only",
        "    overwrites a key that exists, and keeps its TTL. DRYRUN changes nothing.");
  }

  private static void put(Invocation call) {
    Arguments options = new Arguments(call.arguments(), 4);
    boolean replace = options.take("REPLACE");
    boolean existing = !replace && options.take("EXISTING");
    boolean isDryRun = options.takeLast("DRYRUN");
    Entry saved = decode(call.argument(3));
    Update<PutResult> update =
        (current, nowMillis) -> {
          Change<Boolean> change =
              existing
                  ? overwrite(saved, current, nowMillis)
                  : put(saved, current, replace, nowMillis);
          PutResult result = change.result() ? PutResult.WRITTEN : PutResult.UNCHANGED;
          if (current == null && (existing || (isDryRun && change.result()))) {
            result = PutResult.ABSENT;
          }
          return isDryRun ? Change.keep(result) : change.answering(result);
        };
    call.update(
        call.key(2),
        existing ? update : Update.ofVersion(update),
        (result, out) -> out.integer(result.number()));
  }

  private static void append(Invocation call) {
    Entry part = decode(call.argument(3));
    long before = Numbers.parseLong(call.argument(4));
    if (!(part.elements() instanceof MapElements added)) {
      throw CommandException.refusal("ERR not a part of a large value");
    }
    call.update(
        call.key(2),
        (current, _) -> {
          if (current != null
              && isUnfinished(current)
              && current.type() == part.type()
              && current.elements() instanceof MapElements present) {
            if (present.size() == before) {
              return Change.edit(true, part.type(), ElementEdits.copyOf(added));
            }
            if (present.size() == before + added.size()
                && Arrays.equals(present.get(added.key(0)), added.value(0))) {
              return Change.keep(true); // the request was repeated
            }
          }
          throw changedMeanwhile();
        },
        (_, out) -> out.ok());
  }

  private static void finish(Invocation call) {
    long expireAtMillis = Numbers.parseLong(call.argument(3));
    call.update(
        call.key(2),
        (current, _) ->
            current != null && isUnfinished(current)
                ? Change.expire(true, expireAtMillis)
                : Change.keep(true),
        (_, out) -> out.ok());
  }

  private static boolean isUnfinished(Entry entry) {
    return entry.expireAtMillis() == SavedParts.UNFINISHED;
  }

  private static CommandException changedMeanwhile() {
    return CommandException.refusal("ERR a large value was changed while it was being restored");
  }

  private static Entry decode(byte[] row) {
    try {
      return EntryCodec.decode(ByteCursor.wrap(row)).entry();
    } catch (StoreException | IllegalArgumentException e) {
      throw CommandException.refusal("ERR not a row of a backup: " + e.getMessage());
    }
  }

  /** The first part of a large value replaces the TTL, too, and FINISH sets it again. */
  private static Change<Boolean> overwrite(Entry saved, @Nullable Entry current, long nowMillis) {
    if (current == null) {
      return Change.keep(false);
    }
    return isUnfinished(saved) || !saved.isLive(nowMillis)
        ? put(saved, current, /* replace= */ true, nowMillis)
        : Overwrite.of(saved, current).as(Events.RESTORE);
  }

  /** Hybrid time decides which is newer: another cluster's vector clocks are not comparable. */
  private static Change<Boolean> put(
      Entry saved, @Nullable Entry current, boolean replace, long nowMillis) {
    if (isUnfinished(saved) && !saved.isLive(nowMillis)) {
      throw changedMeanwhile(); // the key's first fields have just expired
    }
    boolean isLater =
        current != null
            && !isUnfinished(current)
            && current.latestHybridTime() >= saved.latestHybridTime();
    if (!saved.isLive(nowMillis) || (isLater && !replace)) {
      return Change.keep(false);
    }
    return Change.putCopy(true, saved)
        .as(current == null ? Events.RESTORE.alone() : List.of(KeyEvent.NEW, Events.RESTORE));
  }
}
