package dev.rondo.server.command.sortedsets;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.sortedsets.RangeQuery.Form;
import dev.rondo.server.command.sortedsets.SortedSetRange.ByMember;
import dev.rondo.server.command.sortedsets.SortedSetRange.ByRank;
import dev.rondo.server.command.sortedsets.SortedSetRange.ByScore;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.key.Key;
import java.util.List;

/** Commands that return, count, remove or store a range of a sorted set. */
final class RangeCommands {
  private RangeCommands() {}

  /** A command that returns a range. */
  static Handler show(Form form) {
    return call -> {
      RangeQuery query = RangeQuery.parse(call.arguments(), 2, form);
      call.readLong(
          call.key(1),
          entry -> {
            SortedSet set = SortedSet.of(entry);
            return ScoredReplies.of(set, query.in(set), query.reverse(), query.withScores());
          });
    };
  }

  static void zrangestore(Invocation call) {
    RangeQuery query = RangeQuery.parse(call.arguments(), 3, Form.ZRANGESTORE);
    Key target = call.key(1);
    Key source = call.key(2);
    Transaction<Integer> work =
        view -> {
          SortedSet set = SortedSet.of(view.lookUp(source));
          RankSpan span = query.in(set);
          ElementEdits edits = new ElementEdits();
          for (int rank = span.from(); rank < span.toExclusive(); rank++) {
            edits.put(set.member(rank), set.value(rank));
          }
          return view.update(target, SortedSet.storing(edits, Events.ZRANGESTORE));
        };
    call.transact(List.of(target, source), work, (stored, out) -> out.integer(stored));
  }

  static void zcount(Invocation call) {
    count(call, ByScore.parse(call.argument(2), call.argument(3)));
  }

  static void zlexcount(Invocation call) {
    count(call, ByMember.parse(call.argument(2), call.argument(3)));
  }

  private static void count(Invocation call, SortedSetRange range) {
    call.read(call.key(1), (entry, out) -> out.integer(range.in(SortedSet.of(entry)).length()));
  }

  static void zremrangebyrank(Invocation call) {
    remove(call, ByRank.parse(call.argument(2), call.argument(3), false), Events.ZREMRANGEBYRANK);
  }

  static void zremrangebyscore(Invocation call) {
    remove(call, ByScore.parse(call.argument(2), call.argument(3)), Events.ZREMRANGEBYSCORE);
  }

  static void zremrangebylex(Invocation call) {
    remove(call, ByMember.parse(call.argument(2), call.argument(3)), Events.ZREMRANGEBYLEX);
  }

  private static void remove(Invocation call, SortedSetRange range, KeyEvent event) {
    call.update(
        call.key(1),
        (current, _) -> {
          SortedSet set = SortedSet.of(current);
          RankSpan span = range.in(set);
          return Change.edit(span.length(), DataType.SORTED_SET, set.removing(span)).as(event);
        },
        (removed, out) -> out.integer(removed));
  }
}
