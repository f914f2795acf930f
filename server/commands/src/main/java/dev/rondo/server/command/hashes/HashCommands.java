package dev.rondo.server.command.hashes;

import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WRITE;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.ReplyBasis;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Declares the commands on hashes. */
public final class HashCommands {
  private static final KeySpec INSPECT = KeySpec.one("RO");
  private static final KeySpec READ = KeySpec.one("RO", "access");
  private static final String PER_FIELD = "O(N) with N fields in the call";
  private static final String PER_SIZE = "O(N) with N fields in the hash";

  private final HashReads reads;
  private final FieldExpiryCommands expiries;

  /**
   * @param clock decides which fields have expired
   * @param random picks random fields; used on any thread
   */
  public HashCommands(InstantSource clock, RandomGenerator random) {
    this.reads = new HashReads(clock, random);
    this.expiries = new FieldExpiryCommands(clock);
  }

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    List<CommandSpec> rows = new ArrayList<>();
    rows.addAll(ofOneField());
    rows.addAll(ofSeveralFields());
    rows.addAll(counters());
    rows.addAll(ofAllFields());
    rows.addAll(expiries.rows());
    rows.addAll(FieldAccessCommands.rows());
    return rows;
  }

  private List<CommandSpec> ofOneField() {
    return List.of(
        row("hexists", 3, reads::hexists)
            .flags(READONLY, FAST)
            .keys(INSPECT)
            .summary("Returns whether a hash has a field."),
        row("hget", 3, reads::hget)
            .flags(READONLY, FAST)
            .keys(READ)
            .summary("Returns the value of a field."),
        row("hsetnx", 4, HashWrites::hsetnx)
            .flags(WRITE, DENYOOM, FAST)
            .keys(KeySpec.one("RW", "insert"))
            .summary("Sets a field unless it exists."),
        row("hstrlen", 3, reads::hstrlen)
            .flags(READONLY, FAST)
            .keys(INSPECT)
            .since("3.2.0")
            .summary("Returns how many bytes the value of a field has."));
  }

  private List<CommandSpec> ofSeveralFields() {
    return List.of(
        row("hdel", -3, HashWrites::hdel)
            .flags(WRITE, FAST)
            .idempotent()
            .keys(KeySpec.one("RW", "delete"))
            .complexity(PER_FIELD)
            .summary("Removes fields, and with the last one the hash."),
        row("hmget", -3, reads::hmget)
            .flags(READONLY, FAST)
            .keys(READ)
            .complexity(PER_FIELD)
            .summary("Returns the values of several fields."),
        setter("hmset")
            .replyDependsOn(ReplyBasis.NOTHING)
            .deprecated("4.0.0", "`HSET` with multiple field-value pairs")
            .summary("Sets fields: the old name of HSET."),
        setter("hset").summary("Sets fields, and returns how many are new."));
  }

  private static CommandSpec setter(String name) {
    Handler handler = name.equals("hset") ? HashWrites::hset : HashWrites::hmset;
    return row(name, -4, handler)
        .flags(WRITE, DENYOOM, FAST)
        .idempotent()
        .keys(KeySpec.one("RW", "update"))
        .complexity(PER_FIELD);
  }

  private static List<CommandSpec> counters() {
    KeySpec key = KeySpec.one("RW", "access", "update");
    return List.of(
        row("hincrby", 4, HashWrites::hincrby)
            .flags(WRITE, DENYOOM, FAST)
            .keys(key)
            .summary("Increments a field by an integer."),
        row("hincrbyfloat", 4, HashWrites::hincrbyfloat)
            .flags(WRITE, DENYOOM, FAST)
            .keys(key)
            .since("2.6.0")
            .summary("Increments a field by a floating-point number."));
  }

  private List<CommandSpec> ofAllFields() {
    return List.of(
        listing("hgetall", reads::hgetall).summary("Returns all fields with their values."),
        listing("hkeys", reads::hkeys).summary("Returns the names of all fields."),
        listing("hvals", reads::hvals).summary("Returns the values of all fields."),
        row("hlen", 2, reads::hlen)
            .flags(READONLY, FAST)
            .keys(INSPECT)
            .summary("Returns how many fields a hash has."),
        row("hrandfield", -2, reads::hrandfield)
            .flags(READONLY)
            .keys(READ)
            .tips("nondeterministic_output")
            .since("6.2.0")
            .complexity(PER_SIZE)
            .summary("Returns fields drawn at random."),
        row("hscan", -3, reads::hscan)
            .flags(READONLY)
            .keys(READ)
            .tips("nondeterministic_output")
            .since("2.8.0")
            .complexity("O(1) per call, O(N) for a full iteration with N fields")
            .summary("Iterates over the fields of a hash with a cursor."));
  }

  private static CommandSpec listing(String name, Handler handler) {
    return row(name, 2, handler)
        .flags(READONLY)
        .keys(READ)
        .tips("nondeterministic_output_order")
        .complexity(PER_SIZE);
  }

  private static CommandSpec row(String name, int arity, Handler handler) {
    return CommandSpec.named(name, arity, CommandGroup.HASH, handler).since("2.0.0");
  }

  /**
   * The update that removes expired fields of a hash, and leaves other values as they are. Its
   * result is whether more may be left.
   */
  public static Change<Boolean> removeExpiredFields(@Nullable Entry current, long nowMillis) {
    if (current == null || current.type() != DataType.HASH) {
      return Change.keep(false);
    }
    ElementEdits edits = Hash.of(current, nowMillis).edits();
    return Change.edit(edits.size() == Hash.MAX_REMOVED_FIELDS, DataType.HASH, edits);
  }
}
