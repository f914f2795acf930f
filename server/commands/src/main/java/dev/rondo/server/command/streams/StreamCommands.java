package dev.rondo.server.command.streams;

import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandFlag.WRITE;

import dev.rondo.server.command.Handler;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.command.table.KeySpec.Keyword;
import dev.rondo.server.command.table.KeySpec.Range;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Declares the commands on streams. */
public final class StreamCommands {
  private static final KeySpec READ = KeySpec.one("RO", "access");
  private static final KeySpec UPDATE = KeySpec.one("RW", "update");
  private static final KeySpec DELETE = KeySpec.one("RW", "delete");
  private static final String UNCERTAIN = "nondeterministic_output";
  private static final String PER_ANSWER = "O(log(N)+M) with M entries in the answer";
  private static final String PER_ID = "O(log(N)) for each id";
  private static final String LOOK_UP = "O(log(N)) with N entries";

  private final PendingCommands pending;
  private final InfoCommands info;

  /**
   * @param clock measures how long entries have been pending and consumers idle
   */
  public StreamCommands(InstantSource clock) {
    this.pending = new PendingCommands(clock);
    this.info = new InfoCommands(clock);
  }

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return Stream.of(writes(), reads(), waits(), pending(), List.of(groups(), info()))
        .flatMap(List::stream)
        .toList();
  }

  private static List<CommandSpec> writes() {
    return List.of(
        row("xadd", -5, EntryCommands::xadd)
            .flags(WRITE, DENYOOM, FAST)
            .keys(UPDATE.withNotes("Trimming makes it an update, though it inserts"))
            .tips(UNCERTAIN)
            .complexity("O(log(N)), and as much for each entry that is cut off")
            .summary("Appends an entry, and creates the stream if necessary."),
        row("xtrim", -4, EntryCommands::xtrim)
            .flags(WRITE)
            .idempotent()
            .keys(DELETE)
            .tips(UNCERTAIN)
            .complexity("O(log(N)) for each entry that is cut off")
            .summary("Removes the oldest entries."),
        row("xdel", -3, EntryCommands::xdel)
            .flags(WRITE, FAST)
            .idempotent()
            .keys(DELETE)
            .complexity(PER_ID)
            .summary("Deletes entries by their ids."),
        row("xdelex", -5, DeleteCommands::xdelex)
            .flags(WRITE, FAST)
            .keys(DELETE)
            .since("8.2.0")
            .complexity(PER_ID)
            .summary("Deletes entries, with regard to the groups that refer to them."),
        row("xackdel", -6, DeleteCommands::xackdel)
            .flags(WRITE, FAST)
            .keys(KeySpec.one("RW", "update", "delete"))
            .since("8.2.0")
            .complexity(PER_ID)
            .summary("Acknowledges pending entries of a group, and deletes them."),
        row("xsetid", -3, EntryCommands::xsetid)
            .flags(WRITE, DENYOOM, FAST)
            .idempotent()
            .keys(UPDATE)
            .complexity(LOOK_UP)
            .summary("Sets the last id of a stream, for copying one."));
  }

  private static List<CommandSpec> reads() {
    return List.of(
        row("xlen", 2, EntryCommands::xlen)
            .flags(READONLY, FAST)
            .keys(KeySpec.one("RO"))
            .complexity(LOOK_UP)
            .summary("Counts the entries of a stream."),
        row("xrange", -4, EntryCommands.range(false))
            .flags(READONLY)
            .keys(READ)
            .complexity(PER_ANSWER)
            .summary("Returns the entries between two ids."),
        row("xrevrange", -4, EntryCommands.range(true))
            .flags(READONLY)
            .keys(READ)
            .complexity(PER_ANSWER)
            .summary("Returns the entries between two ids, the highest first."));
  }

  private static List<CommandSpec> waits() {
    return List.of(
        row("xread", -4, ReadCommands::xread)
            .flags(READONLY)
            .waits(new ReadWaiting(false))
            .keys(streams(1))
            .movableKeys(ReadOptions::keyUses)
            .complexity(PER_ANSWER)
            .summary("Returns the entries of streams after given ids; may block."),
        row("xreadgroup", -7, ReadCommands::xreadgroup)
            .flags(WRITE)
            .waits(new ReadWaiting(true))
            .keys(streams(4))
            .movableKeys(ReadOptions::keyUses)
            .complexity(PER_ANSWER)
            .summary("Delivers a group's new entries to one of its consumers."));
  }

  private static KeySpec streams(int from) {
    return new KeySpec(
        Set.of("RO", "access"), new Keyword("STREAMS", from), new Range(-1, 1, 2), null);
  }

  private List<CommandSpec> pending() {
    return List.of(
        row("xack", -4, GroupCommands::xack)
            .flags(WRITE, FAST)
            .idempotent()
            .keys(UPDATE)
            .complexity(PER_ID)
            .summary("Acknowledges pending entries of a group."),
        row("xpending", -3, pending::xpending)
            .flags(READONLY)
            .keys(READ)
            .tips(UNCERTAIN)
            .complexity(PER_ANSWER)
            .summary("Returns the pending entries of a group."),
        row("xclaim", -6, ClaimCommands::xclaim)
            .flags(WRITE, FAST)
            .keys(UPDATE)
            .tips(UNCERTAIN)
            .complexity(PER_ID)
            .summary("Transfers pending entries to another consumer."),
        row("xautoclaim", -6, ClaimCommands::xautoclaim)
            .flags(WRITE, FAST)
            .keys(DELETE)
            .tips(UNCERTAIN)
            .since("6.2.0")
            .complexity("O(log(N)) for each entry that it looks at, at most ten times COUNT")
            .summary("Transfers long-pending entries to another consumer."));
  }

  private static CommandSpec groups() {
    return CommandSpec.container(
            "xgroup",
            CommandGroup.STREAM,
            row("xgroup|create", -5, GroupCommands::create)
                .flags(WRITE, DENYOOM)
                .keys(KeySpec.at(2, "RW", "insert"))
                .complexity(LOOK_UP)
                .summary("Makes a group."),
            row("xgroup|createconsumer", 5, GroupCommands::createConsumer)
                .flags(WRITE, DENYOOM)
                .idempotent()
                .keys(KeySpec.at(2, "RW", "insert"))
                .since("6.2.0")
                .complexity(LOOK_UP)
                .summary("Creates a consumer in a group."),
            row("xgroup|delconsumer", 5, GroupCommands::deleteConsumer)
                .flags(WRITE)
                .idempotent()
                .keys(KeySpec.at(2, "RW", "delete"))
                .complexity("O(log(N)) for each entry that is pending for it")
                .summary("Removes a consumer from a group, with what is pending for it."),
            row("xgroup|destroy", 4, GroupCommands::destroy)
                .flags(WRITE)
                .idempotent()
                .keys(KeySpec.at(2, "RW", "delete"))
                .complexity("O(log(N)) for each entry that is pending")
                .summary("Removes a group."),
            row("xgroup|help", 2, GroupCommands.HELP)
                .flags(LOADING, STALE)
                .summary("Explains the subcommands."),
            row("xgroup|setid", -5, GroupCommands::setId)
                .flags(WRITE)
                .idempotent()
                .keys(KeySpec.at(2, "RW", "update"))
                .complexity(LOOK_UP)
                .summary("Sets the last delivered id of a group."))
        .complexity("Depends on the subcommand")
        .since("5.0.0")
        .summary("Manages the groups of a stream.");
  }

  private CommandSpec info() {
    return CommandSpec.container(
            "xinfo",
            CommandGroup.STREAM,
            row("xinfo|consumers", 4, info::consumers)
                .flags(READONLY)
                .keys(KeySpec.at(2, "RO", "access"))
                .tips(UNCERTAIN)
                .complexity("O(log(N)) for each consumer")
                .summary("Describes the consumers of a group."),
            row("xinfo|groups", 3, InfoCommands::groups)
                .flags(READONLY)
                .keys(KeySpec.at(2, "RO", "access"))
                .complexity("O(log(N)) for each group")
                .summary("Describes the groups of a stream."),
            row("xinfo|help", 2, InfoCommands.HELP)
                .flags(LOADING, STALE)
                .summary("Explains the subcommands."),
            row("xinfo|stream", -3, InfoCommands::stream)
                .flags(READONLY)
                .keys(KeySpec.at(2, "RO", "access"))
                .complexity("O(log(N)); with FULL, for each entry and group in the answer")
                .summary("Describes a stream."))
        .complexity("Depends on the subcommand")
        .since("5.0.0")
        .summary("Describes a stream, its groups and their consumers.");
  }

  private static CommandSpec row(String name, int arity, Handler handler) {
    return CommandSpec.named(name, arity, CommandGroup.STREAM, handler).since("5.0.0");
  }
}
