package dev.rondo.server.command.lists;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Insertion;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.waiting.Popped;
import dev.rondo.server.command.waiting.WaitTimeout;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.WorkMemory;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Commands that take items from an end of a list, and those that move one to another list. */
public final class ListPops {
  private ListPops() {}

  /**
   * Takes items from one end of the list an entry holds.
   *
   * @param left whether from the beginning
   * @param count how many at most
   * @throws CommandException WRONGTYPE when the entry is not a list
   */
  public static Change<List<byte[]>> pop(@Nullable Entry current, boolean left, long count) {
    ListItems list = ListItems.of(current);
    int taken = (int) Math.min(count, list.size());
    List<byte[]> values = new ArrayList<>();
    for (int i = 0; i < taken; i++) {
      values.add(WorkMemory.kept(list.get(left ? i : list.size() - 1 - i)));
    }
    int first = left ? 0 : list.size() - taken;
    return Change.edit(values, DataType.LIST, list.removing(first, first + taken))
        .as(popName(left));
  }

  /**
   * Moves an item from an end of one list to an end of another, or of the same.
   *
   * @param view a transaction that named both keys
   * @return the item; nothing when there is none
   * @throws CommandException WRONGTYPE when either is not a list; nothing is changed then
   */
  public static Optional<byte[]> move(
      Transaction.View view, Key source, boolean fromLeft, Key target, boolean toLeft) {
    ListItems list = ListItems.of(view.read(source));
    if (list.isEmpty()) {
      return Optional.empty();
    }
    if (source.equals(target)) {
      byte[] value = view.update(source, (current, _) -> rotate(current, fromLeft, toLeft));
      view.happened(source, pushName(toLeft));
      view.happened(source, popName(fromLeft));
      return Optional.of(value);
    }
    byte[] value = list.get(fromLeft ? 0 : list.size() - 1);
    Insertion.Place end = toLeft ? Insertion.Place.LIST_HEAD : Insertion.Place.LIST_TAIL;
    if (!view.update(target, new Insertion(end, value, pushName(toLeft)))) {
      throw CommandException.wrongType();
    }
    view.update(source, (current, _) -> pop(current, fromLeft, 1));
    return Optional.of(value);
  }

  static KeyEvent pushName(boolean left) {
    return left ? Events.LPUSH : Events.RPUSH;
  }

  private static KeyEvent popName(boolean left) {
    return left ? Events.LPOP : Events.RPOP;
  }

  private static Change<byte[]> rotate(@Nullable Entry current, boolean fromLeft, boolean toLeft) {
    ListItems list = ListItems.of(current);
    int item = fromLeft ? 0 : list.size() - 1;
    byte[] value = list.get(item);
    if (fromLeft == toLeft || list.size() == 1) {
      return Change.keep(value);
    }
    ElementEdits edits = list.removing(item, item + 1).and(list.pushing(List.of(value), toLeft));
    return Change.edit(value, DataType.LIST, edits);
  }

  /** LPOP or RPOP. */
  static Handler pop(boolean left) {
    return call -> {
      if (call.argumentCount() > 3) {
        throw CommandException.wrongArity(call.spec().name());
      }
      boolean counted = call.argumentCount() == 3;
      long count = counted ? Numbers.parseCount(call.argument(2)) : 1;
      call.update(
          call.key(1),
          (current, _) -> popOrNothing(current, left, count),
          (taken, out) -> write(taken, counted, out));
    };
  }

  /**
   * As {@link #pop}, but empty for a missing list, whose reply differs from that for zero items.
   */
  private static Change<Optional<List<byte[]>>> popOrNothing(
      @Nullable Entry current, boolean left, long count) {
    if (current == null) {
      return Change.keep(Optional.empty());
    }
    Change<List<byte[]>> popped = pop(current, left, count);
    return popped.answering(Optional.of(popped.result()));
  }

  private static void write(Optional<List<byte[]>> taken, boolean counted, ReplyWriter out) {
    if (taken.isEmpty()) {
      if (counted) {
        out.nilArray();
      } else {
        out.nil();
      }
    } else if (counted) {
      writeAll(taken.get(), out);
    } else {
      out.bulk(taken.get().getFirst());
    }
  }

  private static void writeAll(List<byte[]> values, ReplyWriter out) {
    out.array(values.size());
    values.forEach(out::bulk);
  }

  static void lmpop(Invocation call) {
    Popped.run(call, 1, "LEFT", "RIGHT", ListPops::pop, ListPops::writeAll);
  }

  static void blmpop(Invocation call) {
    Popped.run(call, 2, "LEFT", "RIGHT", ListPops::pop, ListPops::writeAll);
  }

  /** BLPOP or BRPOP. */
  static Handler blockingPop(boolean left) {
    return call ->
        Popped.take(
            call,
            WaitTimeout.keysBefore(call),
            ListPops::pop,
            left,
            1,
            (popped, out) -> {
              out.array(2);
              out.bulk(popped.key().bytes());
              out.bulk(popped.elements().getFirst());
            });
  }

  static void lmove(Invocation call) {
    move(call, isLeft(call, 3), isLeft(call, 4));
  }

  static void blmove(Invocation call) {
    boolean fromLeft = isLeft(call, 3);
    boolean toLeft = isLeft(call, 4);
    WaitTimeout.check(call.argument(5));
    move(call, fromLeft, toLeft);
  }

  static void rpoplpush(Invocation call) {
    move(call, false, true);
  }

  static void brpoplpush(Invocation call) {
    WaitTimeout.check(call.argument(3));
    move(call, false, true);
  }

  private static boolean isLeft(Invocation call, int at) {
    return new Arguments(call.arguments(), at).nextIs("LEFT", "RIGHT");
  }

  private static void move(Invocation call, boolean fromLeft, boolean toLeft) {
    Key source = call.key(1);
    Key target = call.key(2);
    call.attempt(
        List.of(source, target),
        view -> move(view, source, fromLeft, target, toLeft),
        (moved, out) -> out.bulk(moved),
        ReplyWriter::nil);
  }
}
