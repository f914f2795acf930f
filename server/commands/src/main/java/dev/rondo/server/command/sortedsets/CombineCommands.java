package dev.rondo.server.command.sortedsets;

import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.sortedsets.CombineOptions.Kind;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.entry.WorkMemory;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.IntStream;

/** Commands that make one sorted set of several: unions, intersections, differences. */
final class CombineCommands {
  /** Combines the members of several sources into one unordered list. */
  interface Combination {
    List<ScoredMember> of(List<ScoreSource> sources, CombineOptions options);
  }

  private CombineCommands() {}

  /** A command that returns the combination. */
  static Handler show(Combination combination, Kind kind) {
    return call -> {
      List<Key> keys = keys(call, 1);
      // Redis checks the types of the keys before the options.
      Transaction<Shown> work =
          view -> {
            List<ScoreSource> sources = sources(view, keys);
            CombineOptions options = CombineOptions.parse(call.arguments(), 2, keys.size(), kind);
            return new Shown(sorted(combination.of(sources, options)), options.withScores());
          };
      call.transact(
          keys, work, (shown, out) -> ScoredReplies.write(shown.members, shown.withScores, out));
    };
  }

  private record Shown(List<ScoredMember> members, boolean withScores) {
    Shown {
      members = List.copyOf(members);
    }
  }

  /** A command that stores the combination in its first key. */
  static Handler store(Combination combination, Kind kind, KeyEvent event) {
    return call -> {
      List<Key> keys = keys(call, 2);
      Key target = call.key(1);
      List<Key> all = new ArrayList<>(keys);
      all.add(target);
      Transaction<Integer> work =
          view -> {
            List<ScoreSource> sources = sources(view, keys);
            CombineOptions options = CombineOptions.parse(call.arguments(), 3, keys.size(), kind);
            List<ScoredMember> members = combination.of(sources, options);
            return view.update(target, SortedSet.storing(SortedSet.putting(members), event));
          };
      call.transact(all, work, (stored, out) -> out.integer(stored));
    };
  }

  static void zintercard(Invocation call) {
    List<Key> keys = keys(call, 1);
    Transaction<Integer> work =
        view -> {
          List<ScoreSource> sources = sources(view, keys);
          CombineOptions options =
              CombineOptions.parse(call.arguments(), 2, keys.size(), Kind.COUNT);
          return intersect(sources, options, (_, _) -> {});
        };
    call.transact(keys, work, (count, out) -> out.integer(count));
  }

  /** Checks {@code numkeys key [key ...]} at a position, and returns these keys. */
  private static List<Key> keys(Invocation call, int at) {
    Arguments in = new Arguments(call.arguments(), at);
    long count = in.nextLong();
    if (count < 1) {
      throw CommandException.refusal(
          "ERR at least 1 input key is needed for '" + call.spec().name() + "' command");
    }
    Arguments.require(count <= in.remaining());
    return IntStream.range(in.skip((int) count), in.position()).mapToObj(call::key).toList();
  }

  private static List<ScoreSource> sources(Transaction.View view, List<Key> keys) {
    List<ScoreSource> sources = new ArrayList<>(keys.size());
    for (Key key : keys) {
      sources.add(ScoreSource.of(sources.size(), view.lookUp(key)));
    }
    return sources;
  }

  private static List<ScoredMember> sorted(List<ScoredMember> members) {
    return members.stream().sorted(ScoredMember.ORDER).toList();
  }

  /** Redis adds scores in this order, which affects floating-point rounding. */
  private static List<ScoreSource> smallestFirst(List<ScoreSource> sources) {
    return sources.stream().sorted(Comparator.comparingInt(ScoreSource::size)).toList();
  }

  static List<ScoredMember> union(List<ScoreSource> sources, CombineOptions options) {
    Map<byte[], Double> scores = new TreeMap<>(Arrays::compareUnsigned);
    for (ScoreSource source : smallestFirst(sources)) {
      for (int place = 0; place < source.size(); place++) {
        double score = options.weighted(source.position(), source.score(place));
        byte[] member = source.member(place);
        int known = scores.size();
        scores.merge(member, score, options.aggregate()::applyAsDouble);
        WorkMemory.current().addElements(scores.size() - known, member.length);
      }
    }
    List<ScoredMember> members = new ArrayList<>(scores.size());
    scores.forEach((member, score) -> members.add(new ScoredMember(member, score)));
    return members;
  }

  static List<ScoredMember> intersection(List<ScoreSource> sources, CombineOptions options) {
    List<ScoredMember> members = new ArrayList<>();
    var _ =
        intersect(
            sources,
            options,
            (member, score) -> members.add(new ScoredMember(WorkMemory.kept(member), score)));
    return members;
  }

  /** Passes the members that are in all sources, and returns their number. */
  private static int intersect(
      List<ScoreSource> sources, CombineOptions options, ObjDoubleConsumer<byte[]> common) {
    List<ScoreSource> ordered = smallestFirst(sources);
    ScoreSource smallest = ordered.getFirst();
    long most = options.limit() == 0 ? Long.MAX_VALUE : options.limit();
    int found = 0;
    for (int place = 0; place < smallest.size() && found < most; place++) {
      byte[] member = smallest.member(place);
      OptionalDouble score = scoreInAll(member, ordered, options);
      if (score.isPresent()) {
        common.accept(member, score.getAsDouble());
        found++;
      }
    }
    return found;
  }

  private static OptionalDouble scoreInAll(
      byte[] member, List<ScoreSource> sources, CombineOptions options) {
    double all = 0;
    for (int i = 0; i < sources.size(); i++) {
      ScoreSource source = sources.get(i);
      OptionalDouble score = source.scoreOf(member);
      if (score.isEmpty()) {
        return OptionalDouble.empty();
      }
      double weighted = options.weighted(source.position(), score.getAsDouble());
      all = i == 0 ? weighted : options.aggregate().applyAsDouble(all, weighted);
    }
    return OptionalDouble.of(all);
  }

  static List<ScoredMember> difference(List<ScoreSource> sources, CombineOptions options) {
    ScoreSource first = sources.getFirst();
    List<ScoreSource> others = sources.subList(1, sources.size());
    List<ScoredMember> members = new ArrayList<>();
    for (int place = 0; place < first.size(); place++) {
      byte[] member = first.member(place);
      if (others.stream().noneMatch(other -> other.contains(member))) {
        members.add(new ScoredMember(WorkMemory.kept(member), first.score(place)));
      }
    }
    return members;
  }
}
