package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.RONDO;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.admin.capacity.BigKeys;
import dev.rondo.server.admin.capacity.LoadMeter;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.LongSupplier;

/** HOTSPOTS, a command of Rondo's own: where the load of this node is. */
public final class LoadCommands {
  private static final int DEFAULT_COUNT = 10;
  private static final int MAX_COUNT = 128;

  private final LoadMeter meter;
  private final BigKeys bigKeys;
  private final LongSupplier search;

  /**
   * @param search looks for large values if that is due, and returns its progress in percent
   */
  public LoadCommands(LoadMeter meter, BigKeys bigKeys, LongSupplier search) {
    this.search = search;
    this.meter = meter;
    this.bigKeys = bigKeys;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("hotspots", -1, RONDO, this::hotspots)
            .flags(ADMIN, LOADING, STALE)
            .complexity("O(N) with N slots")
            .tips("nondeterministic_output")
            .summary(
                "Returns the load of this node, its busiest slots, its hottest and its biggest keys:"
                    + " HOTSPOTS [COUNT <count>]."));
  }

  private void hotspots(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 1);
    Arguments.require(!in.hasNext() || (in.take("COUNT") && in.remaining() == 1));
    int count =
        in.hasNext()
            ? Numbers.within(1, MAX_COUNT, in.nextLong(), "ERR COUNT must be 1 to " + MAX_COUNT)
            : DEFAULT_COUNT;
    LoadMeter.Load load = meter.load(count);
    long searched = search.getAsLong();
    List<BigKeys.BigKey> big = bigKeys.largest(count);
    call.reply(out -> {
      show(load, big, out);
      field("searched-percent", searched, out);
    });
  }

  private static void show(LoadMeter.Load load, List<BigKeys.BigKey> big, ReplyWriter out) {
    out.map(6);
    field("operations-per-second", Math.round(load.operations()), out);
    field("bytes-per-second", Math.round(load.bytes()), out);
    out.bulk("slots");
    out.array(load.slots().size());
    for (LoadMeter.SlotLoad slot : load.slots()) {
      out.map(3);
      field("slot", slot.slot(), out);
      field("operations-per-second", Math.round(slot.operations()), out);
      field("bytes-per-second", Math.round(slot.bytes()), out);
    }
    out.bulk("hot-keys");
    out.array(load.keys().size());
    for (LoadMeter.KeyLoad key : load.keys()) {
      out.map(4);
      key(key.key(), out);
      field("operations-per-second", Math.round(key.operations()), out);
      field("at-least", Math.round(key.operations() - key.error()), out);
    }
    out.bulk("big-keys");
    out.array(big.size());
    for (BigKeys.BigKey key : big) {
      out.map(5);
      key(key.key(), out);
      out.bulk("type");
      out.bulk(key.type().redisName());
      field("bytes", key.bytes(), out);
      field("elements", key.elements(), out);
    }
  }

  private static void key(Key key, ReplyWriter out) {
    field("database", key.database(), out);
    out.bulk("key");
    out.bulk(key.bytes());
  }

  private static void field(String name, long value, ReplyWriter out) {
    out.bulk(name);
    out.integer(value);
  }
}
