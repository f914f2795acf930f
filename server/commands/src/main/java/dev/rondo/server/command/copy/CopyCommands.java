package dev.rondo.server.command.copy;

import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.MAY_TAKE_LONG;
import static dev.rondo.server.command.table.CommandFlag.MOVES;
import static dev.rondo.server.command.table.CommandFlag.WRITE;
import static dev.rondo.server.command.table.CommandGroup.GENERIC;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.LargeValues;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.Steps;
import dev.rondo.server.command.keys.DatabaseIndex;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * RENAME, RENAMENX, COPY and MOVE. COPY and MOVE may access another database, which no key
 * specification can express, so EXEC locks all keys for them.
 */
public final class CopyCommands {
  private final int databases;

  private final Background largeValues;

  public CopyCommands(int databases, Background largeValues) {
    this.largeValues = largeValues;
    this.databases = databases;
  }

  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("rename", 3, GENERIC, this::rename)
            .flags(WRITE, MAY_TAKE_LONG, MOVES)
            .keys(KeySpec.one("RW", "access", "delete"), KeySpec.at(2, "OW", "update"))
            .since("1.0.0")
            .summary("Renames a key, replacing the destination."),
        CommandSpec.named("renamenx", 3, GENERIC, this::renameIfAbsent)
            .flags(WRITE, FAST, MAY_TAKE_LONG, MOVES)
            .keys(KeySpec.one("RW", "access", "delete"), KeySpec.at(2, "OW", "insert"))
            .since("1.0.0")
            .summary("Renames a key unless the destination exists."),
        CommandSpec.named("copy", -3, GENERIC, this::copy)
            .flags(WRITE, DENYOOM, MAY_TAKE_LONG, MOVES)
            .keys(KeySpec.one("RO", "access"), KeySpec.at(2, "OW", "update"))
            .alsoInDatabase(this::databaseOfCopy)
            .complexity("O(N) with N nested elements, O(1) for a string")
            .since("6.2.0")
            .summary("Copies a key's value to another key."),
        CommandSpec.named("move", 3, GENERIC, this::move)
            .flags(WRITE, FAST, MAY_TAKE_LONG, MOVES)
            .keys(KeySpec.one("RW", "access", "update"))
            .alsoInDatabase(arguments -> DatabaseIndex.find(arguments[2], databases))
            .since("1.0.0")
            .summary("Moves a key to another database."));
  }

  private void rename(Invocation call) {
    transfer(
        call,
        new KeyTransfer(KeyTransfer.Kind.RENAME, call.key(1), call.key(2), true),
        _ -> ReplyWriter::ok);
  }

  private void renameIfAbsent(Invocation call) {
    transfer(
        call,
        new KeyTransfer(KeyTransfer.Kind.RENAME, call.key(1), call.key(2), false),
        CopyCommands::oneOrZero);
  }

  private void copy(Invocation call) {
    int database = call.session().database();
    boolean replace = false;
    for (Arguments in = new Arguments(call.arguments(), 3); in.hasNext(); ) {
      if (in.nextIs("REPLACE", "DB")) {
        replace = true;
      } else {
        database = DatabaseIndex.parse(in.next(), databases);
      }
    }
    Key source = call.key(1);
    Key target = call.key(2).inDatabase(database);
    requireDifferent(source, target);
    transfer(
        call,
        new KeyTransfer(KeyTransfer.Kind.COPY, source, target, replace),
        CopyCommands::oneOrZero);
  }

  private void move(Invocation call) {
    Key source = call.key(1);
    Key target = source.inDatabase(DatabaseIndex.parse(call.argument(2), databases));
    requireDifferent(source, target);
    transfer(
        call,
        new KeyTransfer(KeyTransfer.Kind.MOVE, source, target, false),
        CopyCommands::oneOrZero);
  }

  private static Reply oneOrZero(boolean done) {
    return out -> out.integer(done ? 1 : 0);
  }

  private void transfer(Invocation call, KeyTransfer transfer, Function<Boolean, Reply> reply) {
    Completion<Boolean> answer = call.answering((done, out) -> reply.apply(done).writeTo(out));
    LargeValues limits = call.largeValues();
    if (limits.equals(LargeValues.NEVER)) {
      call.transact(transfer.keys(), view -> transfer.run(view, null), answer);
      return;
    }
    Supplier<Reply> inSteps = () -> reply.apply(transferLarge(call, transfer, limits));
    call.transact(
        transfer.keys(),
        view -> transfer.runIfQuick(view, limits),
        Completions.<Optional<Boolean>>then(
            answer,
            done ->
                done.ifPresentOrElse(answer::success, () -> largeValues.answer(call, inSteps))));
  }

  private static boolean transferLarge(Invocation call, KeyTransfer transfer, LargeValues limits) {
    if (!limits.needsOtherNodes()) {
      return new LargeClone(call, transfer).run();
    }
    if (!limits.isAtomic()) {
      return Steps.write(call, transfer.keys(), transfer::runOnSnapshots);
    }
    try {
      return Steps.write(call, transfer.keys(), view -> transfer.run(view, null));
    } catch (StoreException e) {
      throw e.kind() == StoreException.Kind.TOO_LARGE ? tooLarge() : e;
    } catch (CommandException e) {
      throw e.isLimit() && e.code().equals("OOM") ? tooLarge() : e;
    }
  }

  private static CommandException tooLarge() {
    return CommandException.limit(
        "ERR the value is too large for one transaction, nothing was done. AT ONE copies it in steps");
  }

  private int databaseOfCopy(byte[][] arguments) {
    int database = DatabaseIndex.NONE;
    for (Arguments in = new Arguments(arguments, 3); in.remaining() > 1; ) {
      if (in.nextWord().equals("DB")) {
        database = DatabaseIndex.find(in.next(), databases);
      }
    }
    return database;
  }

  private static void requireDifferent(Key source, Key target) {
    if (source.equals(target)) {
      throw CommandException.refusal("ERR source and destination objects are the same");
    }
  }
}
