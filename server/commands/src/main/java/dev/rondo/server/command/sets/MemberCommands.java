package dev.rondo.server.command.sets;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Insertion;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.TypeChecks;
import dev.rondo.server.command.replies.LongReply;
import dev.rondo.server.command.scan.ElementScan;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands that add, remove and return members of a set. */
final class MemberCommands {
  private MemberCommands() {}

  /** The members an entry holds, null for no entry; WRONGTYPE when it holds something else. */
  static @Nullable MapElements membersOrNull(@Nullable Entry entry) {
    return TypeChecks.collectionOrNull(entry, DataType.SET);
  }

  /** SADD key member [member ...]. */
  static void sadd(Invocation call) {
    call.update(
        call.key(1),
        (current, _) -> {
          MapElements members = membersOrNull(current);
          ElementEdits edits = new ElementEdits();
          for (int i = 2; i < call.argumentCount(); i++) {
            if (!contains(members, call.argument(i))) {
              edits.add(call.argument(i));
            }
          }
          return Change.edit(edits.size(), DataType.SET, edits).as(Events.SADD);
        },
        MemberCommands::writeCount);
  }

  /** SREM key member [member ...]. */
  static void srem(Invocation call) {
    call.update(
        call.key(1),
        (current, _) -> {
          MapElements members = membersOrNull(current);
          ElementEdits edits = new ElementEdits();
          int removed = edits.removeAll(call.arguments(), 2, member -> contains(members, member));
          return Change.remove(removed, DataType.SET, edits, removed > 0).as(Events.SREM);
        },
        MemberCommands::writeCount);
  }

  /** SMOVE source destination member. */
  static void smove(Invocation call) {
    Key source = call.key(1);
    Key target = call.key(2);
    byte[] member = call.argument(3);
    call.transact(
        List.of(source, target),
        view -> move(view, source, target, member),
        (moved, out) -> out.integer(moved ? 1 : 0));
  }

  private static boolean move(Transaction.View view, Key source, Key target, byte[] member) {
    MapElements from = membersOrNull(view.read(source));
    if (from == null) {
      return false;
    }
    Entry to = view.peek(target);
    if (to != null && to.type() != DataType.SET) {
      throw CommandException.wrongType();
    }
    if (!from.contains(member)) {
      return false;
    }
    if (source.equals(target)) {
      return true;
    }
    ElementEdits removal = new ElementEdits().remove(member);
    view.update(source, (_, _) -> Change.edit(true, DataType.SET, removal).as(Events.SREM));
    return view.update(target, new Insertion(Insertion.Place.SET, member, Events.SADD));
  }

  /** SISMEMBER key member. */
  static void sismember(Invocation call) {
    byte[] member = call.argument(2);
    call.read(
        call.key(1), (entry, out) -> out.integer(contains(membersOrNull(entry), member) ? 1 : 0));
  }

  /** SMISMEMBER key member [member ...]. */
  static void smismember(Invocation call) {
    call.read(
        call.key(1),
        (entry, out) -> {
          MapElements members = membersOrNull(entry);
          out.array(call.argumentCount() - 2);
          for (int i = 2; i < call.argumentCount(); i++) {
            out.integer(contains(members, call.argument(i)) ? 1 : 0);
          }
        });
  }

  /** SCARD key. */
  static void scard(Invocation call) {
    call.read(
        call.key(1),
        (entry, out) -> {
          MapElements members = membersOrNull(entry);
          out.integer(members == null ? 0 : members.size());
        });
  }

  /** SMEMBERS key. */
  static void smembers(Invocation call) {
    call.readLong(
        call.key(1),
        entry -> {
          MapElements members = membersOrNull(entry);
          return members == null
              ? LongReply.of(out -> out.set(0))
              : LongReply.of(
                  out -> out.set(members.size()),
                  members.size(),
                  (out, i) -> out.bulk(members.key(i)));
        });
  }

  /** SSCAN key cursor [MATCH pattern] [COUNT count]. */
  static void sscan(Invocation call) {
    long cursor = ElementScan.cursor(call);
    call.read(
        call.key(1),
        (entry, out) -> {
          MapElements members = membersOrNull(entry);
          if (members == null) {
            ElementScan.writeEmpty(out);
            return;
          }
          ElementScan scan = ElementScan.of(members, cursor, call.arguments(), _ -> true);
          scan.writeHeader(out, 1);
          for (int place : scan.places()) {
            out.bulk(members.key(place));
          }
        });
  }

  private static boolean contains(@Nullable MapElements members, byte[] member) {
    return members != null && members.contains(member);
  }

  private static void writeCount(Integer count, ReplyWriter out) {
    out.integer(count);
  }
}
