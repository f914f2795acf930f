package dev.rondo.server.command.hyperloglog;

import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.MAY_REPLICATE;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WRITE;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.strings.Strings;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Declares the commands on HyperLogLogs. */
public final class HyperLogLogCommands {
  private final LongSupplier hllSparseMaxBytes;
  private final Estimates estimates = new Estimates();

  /**
   * @param hllSparseMaxBytes gives the setting of that name: up to which length, in bytes, a value
   *     is kept sparse
   */
  public HyperLogLogCommands(LongSupplier hllSparseMaxBytes) {
    this.hllSparseMaxBytes = hllSparseMaxBytes;
  }

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return List.of(
        row("pfadd", this::pfadd)
            .flags(WRITE, DENYOOM, FAST)
            .idempotent()
            .keys(KeySpec.one("RW", "insert"))
            .complexity("O(1) for each element")
            .summary("Adds elements to a HyperLogLog."),
        row("pfcount", this::pfcount)
            .flags(READONLY, MAY_REPLICATE)
            .keys(
                KeySpec.allFrom(1, 1, "RW", "access")
                    .withNotes(
                        "RW because it may change the internal representation of the key, and"
                            + " propagate to replicas"))
            .complexity("O(N) for N keys")
            .summary("Estimates the number of distinct elements in HyperLogLogs."),
        row("pfmerge", this::pfmerge)
            .flags(WRITE, DENYOOM)
            .idempotent()
            .keys(KeySpec.one("RW", "access", "insert"), KeySpec.allFrom(2, 1, "RO", "access"))
            .complexity("O(N) for N keys")
            .summary("Merges HyperLogLogs into one."));
  }

  private static CommandSpec row(String name, Handler handler) {
    return CommandSpec.named(name, -2, CommandGroup.HYPERLOGLOG, handler).since("2.8.9");
  }

  private void pfadd(Invocation call) {
    long maxSparseBytes = hllSparseMaxBytes.getAsLong();
    call.update(
        call.key(1),
        (current, _) -> {
          HyperLogLog counter = orEmpty(current, maxSparseBytes);
          boolean isChanged = current == null;
          for (int i = 2; i < call.argumentCount(); i++) {
            isChanged |= counter.add(call.argument(i));
          }
          return isChanged
              ? Change.updateString(1, current, counter.changedBytes()).as(Events.PFADD)
              : Change.keep(0);
        },
        (changed, out) -> out.integer(changed));
  }

  private static HyperLogLog orEmpty(@Nullable Entry entry, long maxSparseBytes) {
    byte[] value = Strings.valueOrNull(entry);
    return value == null
        ? HyperLogLog.empty(maxSparseBytes)
        : HyperLogLog.of(value, maxSparseBytes);
  }

  private void pfcount(Invocation call) {
    long maxSparseBytes = hllSparseMaxBytes.getAsLong();
    if (call.argumentCount() == 2) {
      Key only = call.key(1);
      call.read(only, (entry, out) -> out.integer(estimate(only, entry, maxSparseBytes)));
      return;
    }
    List<Key> keys = call.keys();
    Transaction<Long> work =
        view -> {
          byte[] all = new byte[Registers.COUNT];
          for (Key key : keys) {
            raise(all, orEmpty(view.lookUp(key), maxSparseBytes).values());
          }
          return Cardinality.estimate(all);
        };
    call.transact(keys, work, (estimate, out) -> out.integer(estimate));
  }

  private long estimate(Key key, @Nullable Entry entry, long maxSparseBytes) {
    byte[] value = Strings.valueOrNull(entry);
    return value == null
        ? 0
        : estimates.of(key, value, bytes -> HyperLogLog.of(bytes, maxSparseBytes).estimate());
  }

  private static void raise(byte[] all, byte[] values) {
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) Math.max(all[i], values[i]);
    }
  }

  private void pfmerge(Invocation call) {
    long maxSparseBytes = hllSparseMaxBytes.getAsLong();
    List<Key> keys = call.keys();
    Transaction<Boolean> work =
        view -> {
          byte[] all = new byte[Registers.COUNT];
          boolean anyDense = false;
          for (Key key : keys) {
            HyperLogLog counter = orEmpty(view.lookUp(key), maxSparseBytes);
            anyDense |= counter.isDense();
            raise(all, counter.values());
          }
          boolean makeDense = anyDense;
          return view.update(
              keys.getFirst(),
              (current, _) -> {
                HyperLogLog target = orEmpty(current, maxSparseBytes);
                if (makeDense) {
                  target.makeDense();
                }
                target.merge(all);
                return Change.updateString(true, current, target.changedBytes()).as(Events.PFADD);
              });
        };
    call.transact(keys, work, (_, out) -> out.ok());
  }
}
