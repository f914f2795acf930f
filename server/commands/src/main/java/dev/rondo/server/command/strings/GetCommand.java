package dev.rondo.server.command.strings;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.LongReply;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.StringParts;
import org.jspecify.annotations.Nullable;

/** GET, and the commands that read a whole value and do something to its key: GETDEL, GETEX. */
final class GetCommand {
  private GetCommand() {}

  /** GET key. */
  static void get(Invocation call) {
    call.read(call.key(1), GetCommand::writeValue, GetCommand::inParts);
  }

  /** GETDEL key. */
  static void getdel(Invocation call) {
    getAnd(
        call,
        (current, _) -> current == null ? missed().deleting() : Change.delete(valueOf(current)));
  }

  /** GETEX key [EX s | PX ms | EXAT s | PXAT ms | PERSIST]. */
  static void getex(Invocation call) {
    boolean persist = false;
    Expiry expiry = null;
    for (Arguments in = new Arguments(call.arguments(), 2); in.hasNext(); ) {
      if (expiry == null && in.take("PERSIST")) {
        persist = true;
      } else {
        Arguments.require(!persist);
        expiry = Expiry.parse(in, expiry);
      }
    }
    if (expiry != null) {
      getAndExpire(call, expiry);
    } else if (persist) {
      getAnd(call, (current, _) -> persist(current));
    } else {
      get(call);
    }
  }

  private static void getAndExpire(Invocation call, Expiry expiry) {
    String command = call.spec().name();
    getAnd(call, (current, nowMillis) -> expire(current, expiry, nowMillis, command));
  }

  private static void getAnd(Invocation call, Update<Reply> update) {
    call.update(call.key(1), Update.keepingContents(update), Reply::writeTo);
  }

  /** Only strings have a single element. One in parts can be read only during the update. */
  private static Reply valueOf(Entry current) {
    if (current.elements() instanceof SingleElement string) {
      return out -> out.bulk(string.array(), string.offset(), string.length());
    }
    byte[] value = Strings.valueOrEmpty(current);
    return Reply.holding(value.length, out -> out.bulk(value));
  }

  private static Change<Reply> expire(
      @Nullable Entry current, Expiry expiry, long nowMillis, String command) {
    if (current == null) {
      return missed();
    }
    Reply value = valueOf(current);
    long atMillis = expiry.atMillis(nowMillis, command);
    return expiry.isOver(atMillis, nowMillis)
        ? Change.delete(value)
        : Change.expire(value, atMillis).as(Events.EXPIRE);
  }

  private static Change<Reply> persist(@Nullable Entry current) {
    if (current == null) {
      return missed();
    }
    Reply value = valueOf(current);
    return current.hasExpiry()
        ? Change.expire(value, Entry.NO_EXPIRY).as(Events.PERSIST)
        : Change.keep(value);
  }

  private static Change<Reply> missed() {
    return Change.keep(ReplyWriter::nil, KeyEvent.MISSED);
  }

  private static LongReply inParts(Entry entry) {
    if (entry.type() != DataType.STRING) {
      throw CommandException.wrongType();
    }
    long length = entry.stringLength();
    int parts = (int) (length / StringParts.BYTES) + 1;
    return LongReply.of(
        out -> LongReply.beginBulk(length, out),
        parts,
        (out, i) -> {
          long from = (long) i * StringParts.BYTES;
          out.encoded(entry.stringRange(from, Math.min(length, from + StringParts.BYTES)));
          if (i == parts - 1) {
            LongReply.endBulk(out);
          }
        });
  }

  private static void writeValue(@Nullable Entry entry, ReplyWriter out) {
    if (entry != null && entry.elements() instanceof SingleElement string) {
      out.bulk(string.array(), string.offset(), string.length());
    } else {
      Strings.writeBulk(Strings.valueOrNull(entry), out);
    }
  }
}
