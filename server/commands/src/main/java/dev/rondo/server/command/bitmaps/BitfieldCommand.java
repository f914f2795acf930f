package dev.rondo.server.command.bitmaps;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.strings.Strings;
import dev.rondo.server.command.strings.ValueLimit;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.entry.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Integers of any width inside a string: BITFIELD, and BITFIELD_RO that only reads. */
final class BitfieldCommand {
  private final ValueLimit limit;

  BitfieldCommand(ValueLimit limit) {
    this.limit = limit;
  }

  /** BITFIELD key [GET ... | SET ... | INCRBY ... | OVERFLOW ...] ... */
  void bitfield(Invocation call) {
    Bitfield program = parse(call);
    if (program.isReadOnly()) {
      read(call, program);
      return;
    }
    call.update(
        call.key(1), (current, _) -> apply(program, current), BitfieldCommand::writeReplies);
  }

  /** BITFIELD_RO key [GET type offset ...]. */
  void bitfieldRo(Invocation call) {
    Bitfield program = parse(call);
    if (!program.isReadOnly()) {
      throw CommandException.refusal("ERR BITFIELD_RO only supports the GET subcommand");
    }
    read(call, program);
  }

  private Bitfield parse(Invocation call) {
    return Bitfield.parse(new Arguments(call.arguments(), 2), limit.maxBytes());
  }

  private static void read(Invocation call, Bitfield program) {
    call.read(call.key(1), (entry, out) -> writeReplies(run(program, entry).replies(), out));
  }

  private static Change<List<@Nullable Long>> apply(Bitfield program, @Nullable Entry current) {
    Bitfield.Result result = run(program, current);
    byte[] changed = result.newValue();
    return changed == null
        ? Change.keep(result.replies())
        : Change.putRange(result.replies(), current, program.firstByte(), changed)
            .as(Events.SETBIT);
  }

  /** Runs the BITFIELD operations, reading only the byte range that they use. */
  private static Bitfield.Result run(Bitfield program, @Nullable Entry entry) {
    long first = program.firstByte();
    return program.from(first).apply(Strings.range(entry, first, program.endByte()));
  }

  private static void writeReplies(List<@Nullable Long> replies, ReplyWriter out) {
    out.array(replies.size());
    for (Long reply : replies) {
      if (reply == null) {
        out.nil();
      } else {
        out.integer(reply);
      }
    }
  }
}
