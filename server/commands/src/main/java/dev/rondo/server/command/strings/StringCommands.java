package dev.rondo.server.command.strings;

import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WRITE;

import dev.rondo.cluster.data.keyspace.ReplyBasis;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/** Declares the commands on strings. */
public final class StringCommands {
  private static final KeySpec READ = KeySpec.one("RO", "access");
  private static final KeySpec READ_AND_UPDATE = KeySpec.one("RW", "access", "update");
  private static final KeySpec REPLACE = KeySpec.one("OW", "update");

  private final SubstringCommands ranges;
  private final LcsCommand lcs;

  /**
   * @param protoMaxBulkLen gives the setting of that name: the longest value allowed, in bytes
   */
  public StringCommands(LongSupplier protoMaxBulkLen) {
    ValueLimit limit = new ValueLimit(protoMaxBulkLen);
    this.ranges = new SubstringCommands(limit);
    this.lcs = new LcsCommand(limit);
  }

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    List<CommandSpec> rows = new ArrayList<>();
    rows.addAll(wholeValues());
    rows.addAll(settersWithOneOption());
    rows.addAll(comparisons());
    rows.addAll(severalKeys());
    rows.addAll(counters());
    rows.addAll(parts());
    return rows;
  }

  private static List<CommandSpec> wholeValues() {
    return List.of(
        row("get", 2, GetCommand::get)
            .flags(READONLY, FAST)
            .keys(READ)
            .summary("Returns the value of a string."),
        row("getdel", 2, GetCommand::getdel)
            .flags(WRITE, FAST)
            .keys(KeySpec.one("RW", "access", "delete"))
            .since("6.2.0")
            .summary("Returns the value of a string, and deletes the key."),
        row("getex", -2, GetCommand::getex)
            .flags(WRITE, FAST)
            .idempotentWhen(args -> !Bytes.containsWord(args, 2, "EXAT", "PXAT"))
            .replyDependsOn(ReplyBasis.CONTENTS)
            .keys(READ_AND_UPDATE.withNotes("RW and UPDATE because it changes the TTL"))
            .since("6.2.0")
            .summary("Returns the value of a string, and sets or removes its expiry."),
        row("set", -3, SetCommand::set)
            .flags(WRITE, DENYOOM)
            .idempotentWhen(
                args -> !Bytes.containsWord(args, 3, "NX", "XX", "GET") && !compares(args))
            .replyDependsOn(ReplyBasis.NOTHING)
            .keys(
                KeySpec.one("RW", "access", "update", "variable_flags")
                    .withNotes("RW and ACCESS due to the optional `GET` argument"))
            .keyFlags(StringCommands::keyOfSet)
            .summary("Sets a string, optionally with a condition and an expiry."));
  }

  private static boolean compares(byte[][] args) {
    return Bytes.containsWord(args, 3, "IFEQ", "IFNE", "IFDEQ", "IFDNE");
  }

  private static KeySpec keyOfSet(byte[][] args) {
    if (args.length == 3) {
      return REPLACE;
    }
    if (Bytes.containsWord(args, 3, "GET")) {
      return READ_AND_UPDATE;
    }
    return compares(args) ? KeySpec.one("RW", "update") : REPLACE;
  }

  private static List<CommandSpec> comparisons() {
    return List.of(
        row("delex", -2, CompareCommands::delex)
            .flags(WRITE, FAST)
            .idempotentWhen(args -> args.length == 2)
            .keys(KeySpec.one("RW", "delete", "variable_flags"))
            .keyFlags(args -> KeySpec.one(args.length == 2 ? "RM" : "RW", "delete"))
            .since("8.4.0")
            .complexity("O(N) for a value of N bytes")
            .summary("Deletes a key, optionally only if its value meets a condition."),
        row("delifeq", 3, CompareCommands::delifeq)
            .flags(WRITE, FAST)
            .keys(KeySpec.one("RM", "delete"))
            .since("9.0.0")
            .complexity("O(N) for a value of N bytes")
            .summary("Deletes a key if it has a given value."),
        row("digest", 2, CompareCommands::digest)
            .flags(READONLY, FAST)
            .keys(READ)
            .since("8.4.0")
            .complexity("O(N) for a value of N bytes")
            .summary("Returns a hash of a string, for the conditions of SET and DELEX."));
  }

  private static List<CommandSpec> settersWithOneOption() {
    return List.of(
        row("getset", 3, SetCommand::getset)
            .flags(WRITE, DENYOOM, FAST)
            .keys(READ_AND_UPDATE)
            .deprecated("6.2.0", "`SET` with the `!GET` argument")
            .summary("Sets a string and returns its old value."),
        row("psetex", 4, SetCommand::psetex)
            .flags(WRITE, DENYOOM)
            .idempotent()
            .replyDependsOn(ReplyBasis.NOTHING)
            .keys(REPLACE)
            .deprecated("2.6.12", "`SET` with the `PX` argument")
            .since("2.6.0")
            .summary("Sets a string with a time to live in milliseconds."),
        row("setex", 4, SetCommand::setex)
            .flags(WRITE, DENYOOM)
            .idempotent()
            .replyDependsOn(ReplyBasis.NOTHING)
            .keys(REPLACE)
            .deprecated("2.6.12", "`SET` with the `EX` argument")
            .since("2.0.0")
            .summary("Sets a string with a time to live in seconds."),
        row("setnx", 3, SetCommand::setnx)
            .flags(WRITE, DENYOOM, FAST)
            .keys(KeySpec.one("OW", "insert"))
            .deprecated("2.6.12", "`SET` with the `NX` argument")
            .summary("Sets a string unless the key exists."));
  }

  private List<CommandSpec> severalKeys() {
    return List.of(
        row("lcs", -3, lcs::lcs)
            .flags(READONLY)
            .keys(new KeySpec(Set.of("RO", "access"), 1, 1, 1))
            .since("7.0.0")
            .complexity("O(N*M) for strings of N and M bytes")
            .summary("Finds the longest subsequence two strings have in common."),
        row("mget", -2, MultiKeyCommands::mget)
            .flags(READONLY, FAST)
            .keys(KeySpec.allFrom(1, 1, "RO", "access"))
            .complexity("O(N) for N keys")
            .tips("request_policy:multi_shard")
            .summary("Returns the values of several strings."),
        row("mset", -3, MultiKeyCommands::mset)
            .flags(WRITE, DENYOOM)
            .idempotent()
            .replyDependsOn(ReplyBasis.NOTHING)
            .keys(KeySpec.allFrom(1, 2, "OW", "update"))
            .since("1.0.1")
            .complexity("O(N) for N keys")
            .tips("request_policy:multi_shard", "response_policy:all_succeeded")
            .summary("Sets several strings at once."),
        row("msetex", -4, MultiKeyCommands::msetex)
            .flags(WRITE, DENYOOM)
            .idempotentWhen(args -> !Bytes.containsWord(args, 4, "NX", "XX"))
            .replyDependsOn(ReplyBasis.NOTHING)
            .keys(
                new KeySpec(
                    Set.of("OW", "update"),
                    new KeySpec.Index(1),
                    new KeySpec.KeyCount(0, 1, 2),
                    null))
            .since("8.4.0")
            .complexity("O(N) for N keys")
            .tips("request_policy:multi_shard", "response_policy:all_succeeded")
            .summary("Sets several strings at once, optionally with a condition and an expiry."),
        row("msetnx", -3, MultiKeyCommands::msetnx)
            .flags(WRITE, DENYOOM)
            .keys(KeySpec.allFrom(1, 2, "OW", "insert"))
            .since("1.0.1")
            .complexity("O(N) for N keys")
            .tips("request_policy:multi_shard", "response_policy:agg_min")
            .summary("Sets several strings at once, unless one of the keys exists."));
  }

  private static List<CommandSpec> counters() {
    return List.of(
        counter("decr", 2, CounterCommands::decr).summary("Decrements an integer by one."),
        counter("decrby", 3, CounterCommands::decrby)
            .summary("Decrements an integer by a given amount."),
        counter("incr", 2, CounterCommands::incr).summary("Increments an integer by one."),
        counter("incrby", 3, CounterCommands::incrby)
            .summary("Increments an integer by a given amount."),
        counter("incrbyfloat", 3, CounterCommands::incrbyfloat)
            .since("2.6.0")
            .summary("Increments a number by a floating-point amount."),
        counter("increx", -2, IncrexCommand::increx)
            .since("8.8.0")
            .summary("Increments a number within bounds, and sets its expiry."));
  }

  private List<CommandSpec> parts() {
    return List.of(
        row("append", 3, ranges::append)
            .flags(WRITE, DENYOOM, FAST)
            .keys(KeySpec.one("RW", "insert"))
            .since("2.0.0")
            .complexity("O(N) for a new value of N bytes")
            .summary("Appends bytes to a string."),
        substring("getrange").since("2.4.0").summary("Returns a part of a string."),
        row("setrange", 4, ranges::setrange)
            .flags(WRITE, DENYOOM)
            .idempotent()
            .keys(KeySpec.one("RW", "update"))
            .since("2.2.0")
            .complexity("O(N) for a new value of N bytes")
            .summary("Overwrites a part of a string."),
        row("strlen", 2, SubstringCommands::strlen)
            .flags(READONLY, FAST)
            .keys(KeySpec.one("RO"))
            .since("2.2.0")
            .summary("Returns the length of a string in bytes."),
        substring("substr")
            .deprecated("2.0.0", "`GETRANGE`")
            .summary("Returns a part of a string: the old name of GETRANGE."));
  }

  private static CommandSpec substring(String name) {
    return row(name, 4, SubstringCommands::getrange)
        .flags(READONLY)
        .keys(READ)
        .complexity("O(N) for an answer of N bytes");
  }

  private static CommandSpec counter(String name, int arity, Handler handler) {
    return row(name, arity, handler).flags(WRITE, DENYOOM, FAST).keys(READ_AND_UPDATE);
  }

  private static CommandSpec row(String name, int arity, Handler handler) {
    return CommandSpec.named(name, arity, CommandGroup.STRING, handler);
  }
}
