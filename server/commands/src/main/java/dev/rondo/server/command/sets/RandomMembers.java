package dev.rondo.server.command.sets;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.RandomElements;
import dev.rondo.server.command.replies.LazyList;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The commands that pick random members. An update may be applied more than once and must pick the
 * same members each time, so it gets a seed.
 */
final class RandomMembers {
  private final RandomGenerator random;

  RandomMembers(RandomGenerator random) {
    this.random = random;
  }

  /** SPOP key [count]. */
  void spop(Invocation call) {
    Arguments.require(call.argumentCount() <= 3);
    long seed = random.nextLong();
    if (call.argumentCount() == 2) {
      call.update(
          call.key(1),
          (current, _) -> take(current, 1, seed),
          (taken, out) -> {
            if (taken.isEmpty()) {
              out.nil();
            } else {
              out.bulk(taken.getFirst());
            }
          });
      return;
    }
    long count = Numbers.parseCount(call.argument(2));
    call.update(
        call.key(1),
        (current, _) -> take(current, count, seed),
        (taken, out) -> {
          out.set(taken.size());
          taken.forEach(out::bulk);
        });
  }

  private static Change<List<byte[]>> take(@Nullable Entry current, long count, long seed) {
    List<byte[]> taken = new ArrayList<>();
    ElementEdits edits = new ElementEdits();
    for (byte[] member : draw(MemberCommands.membersOrNull(current), count, seed)) {
      taken.add(member);
      edits.remove(member);
    }
    return Change.edit(taken, DataType.SET, edits).as(Events.SPOP);
  }

  /** SRANDMEMBER key [count]. */
  void srandmember(Invocation call) {
    long seed = random.nextLong();
    if (call.argumentCount() == 2) {
      call.read(
          call.key(1),
          (entry, out) -> {
            List<byte[]> drawn = draw(MemberCommands.membersOrNull(entry), -1, seed);
            if (drawn.isEmpty()) {
              out.nil();
            } else {
              out.bulk(drawn.getFirst());
            }
          });
      return;
    }
    Arguments.require(call.argumentCount() <= 3);
    long count = Numbers.parseNegatable(call.argument(2));
    call.read(
        call.key(1),
        (entry, out) -> {
          List<byte[]> drawn = draw(MemberCommands.membersOrNull(entry), count, seed);
          out.array(drawn.size());
          drawn.forEach(out::bulk);
        });
  }

  /** The members are read when they are used. */
  private static List<byte[]> draw(@Nullable MapElements members, long count, long seed) {
    if (members == null) {
      return List.of();
    }
    int[] places =
        RandomElements.draw(
            count, members.size(), members.weightBytes(), new SplittableRandom(seed));
    return new LazyList<>(places.length, i -> members.key(places[i]));
  }
}
