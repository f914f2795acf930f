package dev.rondo.server.command.lists;

import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WRITE;

import dev.rondo.server.command.Handler;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.command.table.KeySpec.Index;
import dev.rondo.server.command.table.KeySpec.KeyCount;
import dev.rondo.storage.entry.DataType;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Declares the commands on lists. */
public final class ListCommands {
  private static final KeySpec READ = KeySpec.one("RO", "access");
  private static final KeySpec INSERT = KeySpec.one("RW", "insert");
  private static final KeySpec TAKE = KeySpec.one("RW", "access", "delete");
  private static final KeySpec DELETE = KeySpec.one("RW", "delete");
  private static final KeySpec TAKE_ALL = new KeySpec(Set.of("RW", "access", "delete"), 1, -2, 1);
  private static final int LAST = -1;
  private static final String PER_WRITE = "O(N) with N items, whatever is written";
  private static final String PER_SEARCH = "O(N) with N items";

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return Stream.of(pushes(), pops(), moves(), waits(), reads(), changes())
        .flatMap(List::stream)
        .toList();
  }

  private static List<CommandSpec> pushes() {
    return List.of(
        push("lpush", true, false).since("1.0.0").summary("Prepends items to a list."),
        push("lpushx", true, true)
            .since("2.2.0")
            .summary("Prepends items to a list, if it exists."),
        push("rpush", false, false).since("1.0.0").summary("Appends items to a list."),
        push("rpushx", false, true)
            .since("2.2.0")
            .summary("Appends items to a list, if it exists."));
  }

  private static CommandSpec push(String name, boolean left, boolean onlyPresent) {
    return row(name, -3, ItemCommands.push(left, onlyPresent))
        .flags(WRITE, DENYOOM, FAST)
        .keys(INSERT)
        .complexity(PER_WRITE);
  }

  private static List<CommandSpec> pops() {
    return List.of(
        row("lpop", -2, ListPops.pop(true))
            .flags(WRITE, FAST)
            .keys(TAKE)
            .complexity(PER_WRITE)
            .summary("Pops items from the beginning of a list."),
        row("rpop", -2, ListPops.pop(false))
            .flags(WRITE, FAST)
            .keys(TAKE)
            .complexity(PER_WRITE)
            .summary("Pops items from the end of a list."),
        row("lmpop", -4, ListPops::lmpop)
            .flags(WRITE)
            .keys(
                new KeySpec(
                    Set.of("RW", "access", "delete"), new Index(1), new KeyCount(0, 1, 1), null))
            .since("7.0.0")
            .complexity(PER_WRITE)
            .summary("Pops items from the first non-empty list."));
  }

  private static List<CommandSpec> moves() {
    return List.of(
        row("lmove", 5, ListPops::lmove)
            .flags(WRITE, DENYOOM, CommandFlag.MOVES)
            .keys(TAKE, KeySpec.at(2, "RW", "insert"))
            .since("6.2.0")
            .complexity(PER_WRITE)
            .summary("Moves an item from an end of one list to an end of another."),
        row("rpoplpush", 3, ListPops::rpoplpush)
            .flags(WRITE, DENYOOM, CommandFlag.MOVES)
            .keys(TAKE, KeySpec.at(2, "RW", "insert"))
            .since("1.2.0")
            .deprecated("6.2.0", "`LMOVE` with the `RIGHT` and `LEFT` arguments")
            .complexity(PER_WRITE)
            .summary("Moves the last item of one list to the beginning of another."));
  }

  private static List<CommandSpec> waits() {
    return List.of(
        row("blpop", -3, ListPops.blockingPop(true))
            .flags(WRITE)
            .waitsFor(DataType.LIST, LAST)
            .keys(TAKE_ALL)
            .since("2.0.0")
            .complexity(PER_WRITE)
            .summary("Pops the first item of one of several lists; blocks while all are empty."),
        row("brpop", -3, ListPops.blockingPop(false))
            .flags(WRITE)
            .waitsFor(DataType.LIST, LAST)
            .keys(TAKE_ALL)
            .since("2.0.0")
            .complexity(PER_WRITE)
            .summary("Pops the last item of one of several lists; blocks while all are empty."),
        row("blmpop", -5, ListPops::blmpop)
            .flags(WRITE)
            .waitsFor(DataType.LIST, 1)
            .keys(
                new KeySpec(
                    Set.of("RW", "access", "delete"), new Index(2), new KeyCount(0, 1, 1), null))
            .since("7.0.0")
            .complexity(PER_WRITE)
            .summary("Pops items from the first non-empty list; blocks while all are empty."),
        row("blmove", 6, ListPops::blmove)
            .flags(WRITE, DENYOOM, CommandFlag.MOVES)
            .waitsFor(DataType.LIST, LAST)
            .keys(TAKE, KeySpec.at(2, "RW", "insert"))
            .since("6.2.0")
            .complexity(PER_WRITE)
            .summary("Moves an item from one list to another; blocks while there is none."),
        row("brpoplpush", 4, ListPops::brpoplpush)
            .flags(WRITE, DENYOOM, CommandFlag.MOVES)
            .waitsFor(DataType.LIST, LAST)
            .keys(TAKE, KeySpec.at(2, "RW", "insert"))
            .since("2.2.0")
            .deprecated("6.2.0", "`BLMOVE` with the `RIGHT` and `LEFT` arguments")
            .complexity(PER_WRITE)
            .summary(
                "Moves a list's last item to the front of another; blocks while there is none."));
  }

  private static List<CommandSpec> reads() {
    return List.of(
        row("lindex", 3, ItemCommands::lindex)
            .flags(READONLY)
            .keys(READ)
            .summary("Returns the item at an index."),
        row("llen", 2, ItemCommands::llen)
            .flags(READONLY, FAST)
            .keys(KeySpec.one("RO"))
            .summary("Counts the items of a list."),
        row("lpos", -3, ItemCommands::lpos)
            .flags(READONLY)
            .keys(READ)
            .since("6.0.6")
            .complexity(PER_SEARCH)
            .summary("Returns the indexes of a value in a list."),
        row("lrange", 4, ItemCommands::lrange)
            .flags(READONLY)
            .keys(READ)
            .complexity("O(N) for N items in the answer")
            .summary("Returns the items of a range of indexes."));
  }

  private static List<CommandSpec> changes() {
    return List.of(
        row("linsert", 5, ItemCommands::linsert)
            .flags(WRITE, DENYOOM)
            .keys(INSERT)
            .since("2.2.0")
            .complexity(PER_WRITE)
            .summary("Inserts an item before or after the first occurrence of a value."),
        row("lrem", 4, ItemCommands::lrem)
            .flags(WRITE)
            .keys(DELETE)
            .complexity(PER_WRITE)
            .summary("Removes items that have a value."),
        row("lset", 4, ItemCommands::lset)
            .flags(WRITE, DENYOOM)
            .idempotent()
            .keys(KeySpec.one("RW", "update"))
            .complexity(PER_WRITE)
            .summary("Sets the item at an index."),
        row("ltrim", 4, ItemCommands::ltrim)
            .flags(WRITE)
            .keys(DELETE)
            .complexity(PER_WRITE)
            .summary("Removes all items outside of a range of indexes."));
  }

  private static CommandSpec row(String name, int arity, Handler handler) {
    return CommandSpec.named(name, arity, CommandGroup.LIST, handler);
  }
}
