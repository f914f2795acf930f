package dev.rondo.server.command.lists;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.LongReply;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.server.redis.syntax.Ranges;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands that push, show, change and remove items. */
final class ItemCommands {
  private static final int LONG_LIST = 100_000;

  private ItemCommands() {}

  /**
   * LPUSH, RPUSH, LPUSHX or RPUSHX.
   *
   * @param onlyPresent whether a missing list stays missing
   */
  static Handler push(boolean left, boolean onlyPresent) {
    return call -> {
      List<byte[]> values = Arrays.asList(call.arguments()).subList(2, call.argumentCount());
      call.update(
          call.key(1),
          (current, _) -> {
            ListItems list = ListItems.of(current);
            return onlyPresent && list.isEmpty()
                ? Change.keep(0)
                : Change.edit(
                        list.size() + values.size(), DataType.LIST, list.pushing(values, left))
                    .as(ListPops.pushName(left));
          },
          (size, out) -> out.integer(size));
    };
  }

  static void llen(Invocation call) {
    call.read(call.key(1), (entry, out) -> out.integer(ListItems.of(entry).size()));
  }

  static void lrange(Invocation call) {
    long start = Numbers.parseLong(call.argument(2));
    long end = Numbers.parseLong(call.argument(3));
    call.readLong(
        call.key(1),
        entry -> {
          ListItems list = ListItems.of(entry);
          Ranges.Span span = Ranges.within(start, end, list.size());
          int count = (int) span.length();
          return LongReply.of(
              out -> out.array(count),
              count,
              (out, i) -> out.bulk(list.get((int) span.from() + i)));
        });
  }

  /** The index is parsed only if the list exists. */
  static void lindex(Invocation call) {
    call.read(
        call.key(1),
        (entry, out) -> {
          ListItems list = ListItems.of(entry);
          int item = entry == null ? -1 : item(list, call.argument(2));
          if (item < 0) {
            out.nil();
          } else {
            out.bulk(list.get(item));
          }
        });
  }

  static void lset(Invocation call) {
    call.update(
        call.key(1),
        (current, _) -> set(current, call.argument(2), call.argument(3)),
        (_, out) -> out.ok());
  }

  private static Change<Boolean> set(@Nullable Entry current, byte[] index, byte[] value) {
    ListItems list = ListItems.of(current);
    if (current == null) {
      throw CommandException.noSuchKey();
    }
    int item = item(list, index);
    if (item < 0) {
      throw CommandException.refusal("ERR index out of range");
    }
    return Arrays.equals(list.get(item), value)
        ? Change.keep(true, Events.LSET)
        : Change.edit(true, DataType.LIST, list.setting(item, value)).as(Events.LSET);
  }

  /** Resolves an index, counting from the end if it is negative; -1 if it is out of range. */
  private static int item(ListItems list, byte[] text) {
    long index = Numbers.parseLong(text);
    long item = index < 0 ? index + list.size() : index;
    return item >= 0 && item < list.size() ? (int) item : -1;
  }

  static void linsert(Invocation call) {
    boolean before = new Arguments(call.arguments(), 2).nextIs("BEFORE", "AFTER");
    call.update(
        call.key(1),
        (current, _) -> insert(ListItems.of(current), before, call.argument(3), call.argument(4)),
        (size, out) -> out.integer(size));
  }

  private static Change<Integer> insert(
      ListItems list, boolean before, byte[] pivot, byte[] value) {
    if (list.isEmpty()) {
      return Change.keep(0);
    }
    for (int item = 0; item < list.size(); item++) {
      if (Arrays.equals(list.get(item), pivot)) {
        ElementEdits edits = list.inserting(before ? item : item + 1, value);
        return Change.edit(list.size() + 1, DataType.LIST, edits).as(Events.LINSERT);
      }
    }
    return Change.keep(-1);
  }

  static void lrem(Invocation call) {
    long count = Numbers.parseLong(call.argument(2));
    call.update(
        call.key(1),
        (current, _) -> remove(ListItems.of(current), count, call.argument(3)),
        (removed, out) -> out.integer(removed));
  }

  /** Removes matching items: from the tail if the count is negative, all of them if it is 0. */
  private static Change<Integer> remove(ListItems list, long count, byte[] value) {
    // The lowest count cannot be negated; any count beyond the size means all.
    long most = count == 0 || count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
    BitSet items = new BitSet(list.size());
    int removed = 0;
    for (int i = 0; i < list.size() && removed < most; i++) {
      int item = count < 0 ? list.size() - 1 - i : i;
      if (Arrays.equals(list.get(item), value)) {
        items.set(item);
        removed++;
      }
    }
    return Change.edit(removed, DataType.LIST, list.removing(items)).as(Events.LREM);
  }

  static void ltrim(Invocation call) {
    long start = Numbers.parseLong(call.argument(2));
    long end = Numbers.parseLong(call.argument(3));
    call.update(
        call.key(1),
        (current, _) -> {
          ListItems list = ListItems.of(current);
          Ranges.Span span = Ranges.within(start, end, list.size());
          if (current != null
              && list.size() > LONG_LIST
              && span.length() < Math.min(LONG_LIST, list.size() / 2)) {
            return shortened(current, list, span);
          }
          ElementEdits edits =
              span.from() < span.toExclusive()
                  ? list.keeping((int) span.from(), (int) span.toExclusive())
                  : list.removing(0, list.size());
          // Redis also publishes a trim that removes nothing
          return current != null && edits.isEmpty()
              ? Change.keep(true, Events.LTRIM)
              : Change.edit(true, DataType.LIST, edits).as(Events.LTRIM);
        },
        (_, out) -> out.ok());
  }

  /** Writes the few remaining items, instead of a removal for each other item. */
  private static Change<Boolean> shortened(Entry current, ListItems list, Ranges.Span span) {
    if (span.isEmpty()) {
      return Change.delete(true).as(List.of(Events.LTRIM, KeyEvent.DELETED));
    }
    ElementEdits staying = list.copying((int) span.from(), (int) span.toExclusive());
    return Change.updateCollection(true, current, DataType.LIST, staying).as(Events.LTRIM);
  }

  static void lpos(Invocation call) {
    PositionQuery query = PositionQuery.parse(call.arguments(), 3);
    call.read(
        call.key(1),
        (entry, out) -> {
          List<Integer> found = query.in(ListItems.of(entry), call.argument(2));
          if (query.wantsAll()) {
            out.array(found.size());
            found.forEach(out::integer);
          } else if (found.isEmpty()) {
            out.nil();
          } else {
            out.integer(found.getFirst());
          }
        });
  }
}
