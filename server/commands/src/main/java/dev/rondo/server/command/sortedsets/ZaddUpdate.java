package dev.rondo.server.command.sortedsets;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.Scores;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Adds members to a sorted set, or gives them other scores: ZADD, ZINCRBY, GEOADD.
 *
 * @param options the options of ZADD
 * @param members in the order given; may contain duplicates
 */
public record ZaddUpdate(ZaddOptions options, List<ScoredMember> members)
    implements Update<ZaddUpdate.Result> {
  /**
   * The outcome of the update.
   *
   * @param added how many members are new
   * @param changed how many existing members got a different score
   * @param lastScore the score of the last member; empty if an option prevented its update
   */
  public record Result(int added, int changed, OptionalDouble lastScore) {
    /** The integer reply: added members, plus changed ones with CH. */
    public int count(ZaddOptions options) {
      return options.countChanges() ? added + changed : added;
    }
  }

  public ZaddUpdate {
    members = List.copyOf(members);
  }

  @Override
  public Change<Result> apply(@Nullable Entry current, long nowMillis) {
    Adding adding = new Adding(SortedSet.of(current));
    members.forEach(adding::add);
    return Change.edit(adding.result(), DataType.SORTED_SET, adding.edits())
        .as(options.increment() ? Events.ZINCR : Events.ZADD);
  }

  /** The sorted set while members are added one after the other. */
  private final class Adding {
    private final SortedSet set;
    private final Map<byte[], Double> scores = new TreeMap<>(Arrays::compareUnsigned);
    private int added;
    private int changed;
    private OptionalDouble lastScore = OptionalDouble.empty();

    Adding(SortedSet set) {
      this.set = set;
    }

    void add(ScoredMember asked) {
      OptionalDouble present = present(asked.member());
      lastScore = present.isPresent() ? replaced(present.getAsDouble(), asked) : added(asked);
    }

    private OptionalDouble present(byte[] member) {
      Double score = scores.get(member);
      return score == null ? set.scoreOf(member) : OptionalDouble.of(score);
    }

    private OptionalDouble added(ScoredMember asked) {
      if (options.onlyPresent()) {
        return OptionalDouble.empty();
      }
      added++;
      scores.put(asked.member(), asked.score());
      return OptionalDouble.of(asked.score());
    }

    private OptionalDouble replaced(double present, ScoredMember asked) {
      if (options.onlyNew()) {
        return OptionalDouble.empty();
      }
      double score = options.increment() ? present + asked.score() : asked.score();
      if (Double.isNaN(score)) {
        throw CommandException.refusal("ERR resulting score is not a number (NaN)");
      }
      if ((options.onlyGreater() && score <= present) || (options.onlyLess() && score >= present)) {
        return OptionalDouble.empty();
      }
      if (score != present) {
        changed++;
        scores.put(asked.member(), score);
      }
      return OptionalDouble.of(score);
    }

    Result result() {
      return new Result(added, changed, lastScore);
    }

    ElementEdits edits() {
      ElementEdits edits = new ElementEdits();
      scores.forEach((member, score) -> edits.put(member, Scores.encode(score)));
      return edits;
    }
  }
}
