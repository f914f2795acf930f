package dev.rondo.server.command.consistency;

import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WRITE;
import static dev.rondo.server.command.table.CommandGroup.RONDO;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.Scores;
import dev.rondo.storage.version.VectorClock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * SIBLINGS and RESOLVE: a client inspects and reconciles concurrent writes, such as those from both
 * sides of a network partition (Dynamo paper, section 4.4).
 */
public final class SiblingCommands {
  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("siblings", 2, RONDO, SiblingCommands::siblings)
            .flags(READONLY, FAST)
            .keys(KeySpec.one("RO", "access"))
            .complexity("O(N) with N siblings")
            .summary(
                "Shows all values that concurrent writes left under a key, the latest first, and"
                    + " the context for RESOLVE: [context, [value ...]], or of a collection"
                    + " [context, [[element, [value ...]] ...]]."),
        CommandSpec.named("resolve", -4, RONDO, SiblingCommands::resolve)
            .flags(WRITE, DENYOOM, FAST)
            .keys(KeySpec.one("RW", "access", "update"))
            .summary(
                "Replaces the values that SIBLINGS showed: RESOLVE <key> <context> <value>, or of a"
                    + " hash or sorted set RESOLVE <key> <context> <element> <value> [<element>"
                    + " <value> ...]. Keeps the expiry; refused when the key was written since."));
  }

  private static void siblings(Invocation call) {
    call.read(call.key(1), SiblingCommands::show);
  }

  private static void show(@Nullable Entry entry, ReplyWriter out) {
    if (entry == null) {
      out.nilArray();
    } else {
      SiblingReply.write(entry, out);
    }
  }

  private static void resolve(Invocation call) {
    if (call.argumentCount() > 4 && call.argumentCount() % 2 == 0) {
      throw CommandException.wrongArity(call.spec().name());
    }
    VectorClock context;
    try {
      context = SiblingContext.parse(call.text(2));
    } catch (IllegalArgumentException _) {
      throw CommandException.refusal("ERR context must be what SIBLINGS answered");
    }
    call.update(
        call.key(1),
        (current, _) -> {
          if (current == null) {
            throw CommandException.noSuchKey();
          }
          if (!context.covers(current.version().changes())) {
            throw CommandException.refusal(
                "CONFLICT the key was written since SIBLINGS answered this context");
          }
          return call.argumentCount() == 4
              ? replaceString(current, call.argument(3))
              : putElements(current, call);
        },
        (_, out) -> out.ok());
  }

  private static Change<Boolean> replaceString(Entry current, byte[] value) {
    if (current.elements() instanceof MapElements && current.type() != DataType.STRING) {
      throw CommandException.wrongType();
    }
    return Change.updateString(true, current, value);
  }

  /** The expiry of the field's visible value, which the resolved field keeps. */
  private static long fieldExpiry(Entry current, byte[] field) {
    byte[] shown = current.shownElements() instanceof MapElements fields ? fields.get(field) : null;
    return shown == null ? Entry.NO_EXPIRY : HashFields.expireAtMillis(shown);
  }

  private static Change<Boolean> putElements(Entry current, Invocation call) {
    ElementEdits edits = new ElementEdits();
    for (int i = 3; i < call.argumentCount(); i += 2) {
      byte[] value = call.argument(i + 1);
      edits.put(
          call.argument(i),
          switch (current.type()) {
            case HASH -> HashFields.encode(value, fieldExpiry(current, call.argument(i)));
            case SORTED_SET -> Scores.encode(Numbers.parseDouble(value));
            case STRING, LIST, SET, STREAM -> throw CommandException.wrongType();
          });
    }
    return Change.edit(true, current.type(), edits);
  }
}
