package dev.rondo.server.command.sortedsets;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.resp.RealFormat;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.RandomElements;
import dev.rondo.server.command.replies.LazyList;
import dev.rondo.server.command.scan.ElementScan;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.Scores;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Commands that access members by name, at random, or by scanning. */
final class ScoreCommands {
  private final RandomGenerator random;

  ScoreCommands(RandomGenerator random) {
    this.random = random;
  }

  static void zadd(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 2);
    Set<String> flags = in.takeFlags("NX", "XX", "GT", "LT", "CH", "INCR");
    int rest = in.remaining();
    Arguments.require(rest > 0 && rest % 2 == 0);
    ZaddOptions options = ZaddOptions.of(flags);
    if (options.increment() && rest > 2) {
      throw CommandException.refusal("ERR INCR option supports a single increment-element pair");
    }
    List<ScoredMember> members = new ArrayList<>(rest / 2);
    for (int i = in.position(); i < call.argumentCount(); i += 2) {
      members.add(scored(call, i));
    }
    add(call, options, members);
  }

  static void zincrby(Invocation call) {
    add(call, ZaddOptions.ZINCRBY, List.of(scored(call, 2)));
  }

  private static ScoredMember scored(Invocation call, int at) {
    return new ScoredMember(call.argument(at + 1), Numbers.parseDouble(call.argument(at)));
  }

  private static void add(Invocation call, ZaddOptions options, List<ScoredMember> members) {
    call.update(
        call.key(1),
        new ZaddUpdate(options, members),
        (result, out) -> {
          if (options.increment()) {
            writeScore(result.lastScore(), out);
          } else {
            out.integer(result.count(options));
          }
        });
  }

  static void zrem(Invocation call) {
    call.update(
        call.key(1),
        (current, _) -> {
          SortedSet set = SortedSet.of(current);
          ElementEdits edits = new ElementEdits();
          int removed = edits.removeAll(call.arguments(), 2, set::contains);
          return Change.remove(removed, DataType.SORTED_SET, edits, removed > 0).as(Events.ZREM);
        },
        (removed, out) -> out.integer(removed));
  }

  static void zcard(Invocation call) {
    call.read(call.key(1), (entry, out) -> out.integer(SortedSet.of(entry).size()));
  }

  static void zscore(Invocation call) {
    call.read(
        call.key(1),
        (entry, out) -> writeScore(SortedSet.of(entry).scoreOf(call.argument(2)), out));
  }

  static void zmscore(Invocation call) {
    SortedSet.readScores(call, ScoreCommands::writeScore);
  }

  private static void writeScore(OptionalDouble score, ReplyWriter out) {
    if (score.isPresent()) {
      out.real(score.getAsDouble());
    } else {
      out.nil();
    }
  }

  /** ZRANK or ZREVRANK. */
  static Handler rank(boolean reverse) {
    return call -> {
      if (call.argumentCount() > 4) {
        throw CommandException.wrongArity(call.spec().name());
      }
      boolean withScore = new Arguments(call.arguments(), 3).takeLast("WITHSCORE");
      call.read(
          call.key(1),
          (entry, out) ->
              writeRank(SortedSet.of(entry), call.argument(2), reverse, withScore, out));
    };
  }

  private static void writeRank(
      SortedSet set, byte[] member, boolean reverse, boolean withScore, ReplyWriter out) {
    OptionalInt rank = set.rankOf(member);
    if (rank.isEmpty()) {
      if (withScore) {
        out.nilArray();
      } else {
        out.nil();
      }
      return;
    }
    if (withScore) {
      out.array(2);
    }
    out.integer(reverse ? set.size() - 1 - rank.getAsInt() : rank.getAsInt());
    if (withScore) {
      out.real(set.score(rank.getAsInt()));
    }
  }

  void zrandmember(Invocation call) {
    RandomGenerator draws = new SplittableRandom(random.nextLong());
    if (call.argumentCount() == 2) {
      call.read(call.key(1), (entry, out) -> writeOne(SortedSet.of(entry), draws, out));
      return;
    }
    long count = Numbers.parseNegatable(call.argument(2));
    boolean withScores = RandomElements.asPairs(call.arguments(), count, "WITHSCORES");
    call.read(
        call.key(1),
        (entry, out) -> {
          SortedSet set = SortedSet.of(entry);
          int[] ranks = RandomElements.draw(count, set.size(), set.weightBytes(), draws);
          ScoredReplies.write(
              new LazyList<>(ranks.length, i -> set.scored(ranks[i])), withScores, out);
        });
  }

  private static void writeOne(SortedSet set, RandomGenerator draws, ReplyWriter out) {
    if (set.isEmpty()) {
      out.nil();
    } else {
      out.bulk(set.member(draws.nextInt(set.size())));
    }
  }

  static void zscan(Invocation call) {
    long cursor = ElementScan.cursor(call);
    call.read(
        call.key(1),
        (entry, out) -> {
          MapElements elements = SortedSet.of(entry).elementsOrNull();
          if (elements == null) {
            ElementScan.writeEmpty(out);
            return;
          }
          ElementScan scan = ElementScan.of(elements, cursor, call.arguments(), _ -> true);
          scan.writeHeader(out, 2);
          for (int place : scan.places()) {
            out.bulk(elements.key(place));
            out.bulk(RealFormat.format(Scores.decode(elements.value(place))));
          }
        });
  }
}
