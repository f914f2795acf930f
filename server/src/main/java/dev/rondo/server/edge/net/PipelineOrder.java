package dev.rondo.server.edge.net;

import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.session.Session;
import dev.rondo.storage.key.Key;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a client's commands may start while earlier ones are in flight. A command runs
 * alone, as in Redis, with these exceptions:
 *
 * <ul>
 *   <li>Single-key commands on different slots overlap, and have no order. But a command that hands
 *       work to other clients, such as a push, waits for all earlier writes.
 *   <li>Single-key writes to different keys of one slot overlap. Their coordinator keeps their
 *       order ({@link dev.rondo.cluster.keyspace.WriteOrder}).
 *   <li>Consecutive scripts that write start together. The routing queues them, and runs them in
 *       order.
 * </ul>
 *
 * <p>{@code pipeline-overlap no} removes the first two. Used only on the connection's event loop.
 */
public final class PipelineOrder {
  /** Which commands a command may overlap with. */
  public enum Kind {
    READ,
    WRITE,
    SCRIPT,
    BARRIER
  }

  /**
   * A command in flight.
   *
   * @param key null unless it is a single-key command
   */
  public record Open(Kind kind, @Nullable Key key) {}

  private static final Open BARRIER = new Open(Kind.BARRIER, null);
  private static final Open SCRIPT = new Open(Kind.SCRIPT, null);

  /** In {@link #slots}, a slot with a read in flight. */
  private static final int BEING_READ = -1;

  private final Session session;
  private final boolean inCluster;
  private final BooleanSupplier singleKeysOverlap;
  private final Set<Key> writtenKeys = new HashSet<>();

  /** The number of writes in flight for each slot in use, or {@link #BEING_READ}. */
  private final IntObjectMap<Integer> slots = new IntObjectHashMap<>();

  private int barriers;
  private int scripts;

  /**
   * @param singleKeysOverlap the setting {@code pipeline-overlap}
   */
  public PipelineOrder(Session session, boolean inCluster, BooleanSupplier singleKeysOverlap) {
    this.session = session;
    this.inCluster = inCluster;
    this.singleKeysOverlap = singleKeysOverlap;
  }

  /** Whether a command may start while others are in flight. */
  public boolean mayOverlap(Command command) {
    if (barriers > 0 || session.multi().transaction() != null) {
      return false;
    }
    return switch (kindOf(command)) {
      case BARRIER -> false;
      case SCRIPT -> slots.isEmpty();
      case READ -> allowsSingleKey() && !slots.containsKey(keyOf(command).slot());
      case WRITE -> allowsSingleKey() && mayWrite(command.spec(), keyOf(command));
    };
  }

  private boolean allowsSingleKey() {
    return scripts == 0 && singleKeysOverlap.getAsBoolean();
  }

  private boolean mayWrite(CommandSpec spec, Key key) {
    Integer writes = slots.get(key.slot());
    return (writes == null || (writes != BEING_READ && !writtenKeys.contains(key)))
        && (writtenKeys.isEmpty() || !handsOver(spec));
  }

  /** Whether another client may take what a command adds, and then look for earlier writes. */
  private boolean handsOver(CommandSpec spec) {
    return switch (spec.group()) {
      case LIST, SORTED_SET, STREAM -> inCluster && spec.is(CommandFlag.DENYOOM);
      default -> false;
    };
  }

  /** Whether every call of a command runs alone, whatever its arguments. */
  static boolean isBarrier(CommandSpec spec) {
    return spec.keys().isEmpty()
        || spec.is(CommandFlag.WHOLE_KEYSPACE)
        || spec.is(CommandFlag.BLOCKING)
        || spec.is(CommandFlag.CONTROLS_TRANSACTION);
  }

  private Kind kindOf(Command command) {
    CommandSpec spec = command.spec();
    if (isBarrier(spec) || !command.hasArity()) {
      return Kind.BARRIER;
    }
    List<Key> keys = command.usedKeys(session.database());
    if (spec.transactionRunner() != null) {
      return spec.isWritingScript() && !keys.isEmpty() ? Kind.SCRIPT : Kind.BARRIER;
    }
    if (keys.size() != 1) {
      return Kind.BARRIER;
    }
    return spec.changesData() ? Kind.WRITE : Kind.READ;
  }

  private Key keyOf(Command command) {
    return command.keys(session.database()).get(0);
  }

  /** A command has started, and is not answered yet. */
  public Open begin(Command command) {
    Kind kind = kindOf(command);
    Open open =
        switch (kind) {
          case BARRIER -> BARRIER;
          case SCRIPT -> SCRIPT;
          case READ, WRITE -> new Open(kind, keyOf(command));
        };
    switch (kind) {
      case BARRIER -> barriers++;
      case SCRIPT -> scripts++;
      case READ -> slots.put(keyOf(open).slot(), Integer.valueOf(BEING_READ));
      case WRITE -> {
        writtenKeys.add(keyOf(open));
        countWrites(keyOf(open).slot(), 1);
      }
    }
    return open;
  }

  /** A command is answered. */
  public void end(Open open) {
    switch (open.kind()) {
      case BARRIER -> barriers--;
      case SCRIPT -> scripts--;
      case READ -> slots.remove(keyOf(open).slot());
      case WRITE -> {
        writtenKeys.remove(keyOf(open));
        countWrites(keyOf(open).slot(), -1);
      }
    }
  }

  private static Key keyOf(Open open) {
    return Objects.requireNonNull(open.key());
  }

  private void countWrites(int slot, int more) {
    Integer before = slots.get(slot);
    Integer writes = before == null ? more : before + more;
    if (writes == 0) {
      slots.remove(slot);
    } else {
      slots.put(slot, writes);
    }
  }
}
