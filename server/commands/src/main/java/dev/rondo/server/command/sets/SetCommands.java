package dev.rondo.server.command.sets;

import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WRITE;

import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Declares the commands on sets. */
public final class SetCommands {
  private static final KeySpec INSPECT = KeySpec.one("RO");
  private static final KeySpec READ = KeySpec.one("RO", "access");
  private static final KeySpec TAKE = KeySpec.one("RW", "access", "delete");
  private static final String PER_MEMBER = "O(N) with N members in the call";
  private static final String PER_SIZE = "O(N) with N members in the set";
  private static final String PER_ALL = "O(N) with N members in all sets";
  private static final String PER_SMALLEST = "O(N*M) with N members in the smallest set and M sets";

  private final RandomMembers random;

  /**
   * @param random draws members; used on any thread
   */
  public SetCommands(RandomGenerator random) {
    this.random = new RandomMembers(random);
  }

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    List<CommandSpec> rows = new ArrayList<>();
    rows.addAll(writes());
    rows.addAll(reads());
    rows.addAll(drawing());
    rows.addAll(algebra());
    return rows;
  }

  private static List<CommandSpec> writes() {
    return List.of(
        row("sadd", -3, MemberCommands::sadd)
            .flags(WRITE, DENYOOM, FAST)
            .idempotent()
            .keys(KeySpec.one("RW", "insert"))
            .complexity(PER_MEMBER)
            .summary("Adds members to a set, and returns how many are new."),
        row("smove", 4, MemberCommands::smove)
            .flags(WRITE, FAST, CommandFlag.MOVES)
            .keys(TAKE, KeySpec.at(2, "RW", "insert"))
            .summary("Moves a member from one set to another."),
        row("srem", -3, MemberCommands::srem)
            .flags(WRITE, FAST)
            .idempotent()
            .keys(KeySpec.one("RW", "delete"))
            .complexity(PER_MEMBER)
            .summary("Removes members, and with the last one the set."));
  }

  private static List<CommandSpec> reads() {
    return List.of(
        row("scard", 2, MemberCommands::scard)
            .flags(READONLY, FAST)
            .keys(INSPECT)
            .summary("Returns how many members a set has."),
        row("sismember", 3, MemberCommands::sismember)
            .flags(READONLY, FAST)
            .keys(INSPECT)
            .summary("Tests whether a set has a member."),
        row("smembers", 2, MemberCommands::smembers)
            .flags(READONLY)
            .keys(READ)
            .tips("nondeterministic_output_order")
            .complexity(PER_SIZE)
            .summary("Returns all members of a set."),
        row("smismember", -3, MemberCommands::smismember)
            .flags(READONLY, FAST)
            .keys(READ)
            .since("6.2.0")
            .complexity(PER_MEMBER)
            .summary("Tests whether a set has each of several members."),
        row("sscan", -3, MemberCommands::sscan)
            .flags(READONLY)
            .keys(READ)
            .tips("nondeterministic_output")
            .since("2.8.0")
            .complexity("O(1) per call, O(N) for a full iteration with N members")
            .summary("Iterates over the members of a set with a cursor."));
  }

  private List<CommandSpec> drawing() {
    return List.of(
        row("spop", -2, random::spop)
            .flags(WRITE, FAST)
            .keys(TAKE)
            .tips("nondeterministic_output")
            .complexity(PER_SIZE)
            .summary("Removes and returns random members of a set."),
        row("srandmember", -2, random::srandmember)
            .flags(READONLY)
            .keys(READ)
            .tips("nondeterministic_output")
            .complexity("O(1) without a count, " + PER_SIZE)
            .summary("Returns members drawn at random."));
  }

  private static List<CommandSpec> algebra() {
    return List.of(
        answering("sdiff", SetAlgebra::difference)
            .complexity(PER_ALL)
            .summary("Returns the difference between the first set and the others."),
        storing(Events.SDIFFSTORE, KeySpec.one("OW", "update"), SetAlgebra::difference)
            .complexity(PER_ALL)
            .summary("Stores the difference between the first set and the others."),
        answering("sinter", SetAlgebra::intersection)
            .complexity(PER_SMALLEST)
            .summary("Returns the intersection of sets."),
        row("sintercard", -3, AlgebraCommands::sintercard)
            .flags(READONLY)
            .keys(
                new KeySpec(
                    Set.of("RO", "access"),
                    new KeySpec.Index(1),
                    new KeySpec.KeyCount(0, 1, 1),
                    null))
            .since("7.0.0")
            .complexity(PER_SMALLEST)
            .summary("Counts the members of the intersection of sets."),
        storing(Events.SINTERSTORE, KeySpec.one("RW", "update"), SetAlgebra::intersection)
            .complexity(PER_SMALLEST)
            .summary("Stores the intersection of sets."),
        answering("sunion", SetAlgebra::union)
            .complexity(PER_ALL)
            .summary("Returns the union of sets."),
        storing(Events.SUNIONSTORE, KeySpec.one("OW", "update"), SetAlgebra::union)
            .complexity(PER_ALL)
            .summary("Stores the union of sets."));
  }

  private static CommandSpec answering(String name, SetAlgebra.Operation operation) {
    return row(name, -2, AlgebraCommands.answering(operation))
        .flags(READONLY)
        .keys(KeySpec.allFrom(1, 1, "RO", "access"))
        .tips("nondeterministic_output_order");
  }

  private static CommandSpec storing(
      KeyEvent event, KeySpec target, SetAlgebra.Operation operation) {
    return row(event.name(), -3, AlgebraCommands.storing(operation, event))
        .flags(WRITE, DENYOOM)
        .idempotentWhen(SetCommands::targetIsNoSource)
        .keys(target, KeySpec.allFrom(2, 1, "RO", "access"));
  }

  private static boolean targetIsNoSource(byte[][] args) {
    return !Bytes.contains(args, 2, args[1]);
  }

  private static CommandSpec row(String name, int arity, Handler handler) {
    return CommandSpec.named(name, arity, CommandGroup.SET, handler);
  }
}
