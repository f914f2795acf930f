package dev.rondo.server.command.strings;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.WorkCharge;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.server.redis.syntax.Ranges;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.WorkMemory;
import org.jspecify.annotations.Nullable;

/** Parts of a string: APPEND, GETRANGE and its old name SUBSTR, SETRANGE, STRLEN. */
final class SubstringCommands {
  private final ValueLimit limit;

  SubstringCommands(ValueLimit limit) {
    this.limit = limit;
  }

  /** STRLEN key. */
  static void strlen(Invocation call) {
    call.read(call.key(1), (entry, out) -> out.integer(Strings.lengthOf(entry)));
  }

  /** GETRANGE key start end. */
  static void getrange(Invocation call) {
    long start = Numbers.parseLong(call.argument(2));
    long end = Numbers.parseLong(call.argument(3));
    call.read(
        call.key(1),
        (entry, out) -> {
          Ranges.Span span = Ranges.clamp(start, end, Strings.lengthOf(entry));
          out.bulk(
              WorkCharge.during(
                  call,
                  () -> {
                    WorkMemory.current().addValue(span.toExclusive() - span.from());
                    return Strings.range(entry, span.from(), span.toExclusive());
                  }));
        });
  }

  /** APPEND key value. */
  void append(Invocation call) {
    byte[] tail = call.argument(2);
    call.update(
        call.key(1), (current, _) -> append(current, tail), (length, out) -> out.integer(length));
  }

  private Change<Integer> append(@Nullable Entry current, byte[] tail) {
    if (current == null) {
      return Change.updateString(tail.length, null, tail).as(Events.APPEND);
    }
    long end = Strings.lengthOf(current);
    int length = limit.lengthOf(end, tail.length);
    return Change.putRange(length, current, end, tail).as(Events.APPEND);
  }

  /** SETRANGE key offset value. */
  void setrange(Invocation call) {
    long offset = Numbers.parseLong(call.argument(2));
    if (offset < 0) {
      throw CommandException.outOfRange("offset");
    }
    byte[] part = call.argument(3);
    call.update(
        call.key(1),
        (current, _) -> overwrite(current, offset, part),
        (length, out) -> out.integer(length));
  }

  private Change<Integer> overwrite(@Nullable Entry current, long offset, byte[] part) {
    int length = (int) Strings.lengthOf(current);
    if (part.length == 0) {
      return Change.keep(length);
    }
    int end = limit.lengthOf(offset, part.length);
    return Change.putRange(Math.max(length, end), current, offset, part).as(Events.SETRANGE);
  }
}
