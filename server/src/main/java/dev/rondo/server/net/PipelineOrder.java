package dev.rondo.server.net;

import dev.rondo.server.command.CommandFlag;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.session.Session;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a client's commands may start while earlier ones have no reply yet.
 *
 * <p>Commands on different keys overlap. Each coordinator lets the writes take effect in their
 * order ({@link dev.rondo.cluster.keyspace.WriteOrder}). Between coordinators there is no order, so
 * a command that hands work to other clients waits for all earlier writes. Used only on the
 * connection's event loop.
 */
public final class PipelineOrder {
  /**
   * A command without a reply.
   *
   * @param isBarrier whether no later command may start before its reply
   */
  public record Open(List<Key> keys, boolean isBarrier, boolean writes, boolean isScript) {}

  private static final Open BARRIER = new Open(List.of(), true, false, false);

  private final Session session;
  private final boolean inCluster;
  private final Set<Key> keys = new HashSet<>();
  private int barriers;
  private int writes;
  private int writingScripts;

  public PipelineOrder(Session session, boolean inCluster) {
    this.session = session;
    this.inCluster = inCluster;
  }

  /**
   * Whether a command may start while some are open.
   *
   * @param spec null if there is no such command
   */
  public boolean mayOverlap(@Nullable CommandSpec spec, byte[][] arguments) {
    return spec != null
        && barriers == 0
        && !isBarrier(spec)
        && session.transaction() == null
        && spec.accepts(arguments.length)
        && writesBefore(spec) == 0
        && Collections.disjoint(keys, keysOf(spec, arguments));
  }

  private static boolean isBarrier(CommandSpec spec) {
    return spec.keys().isEmpty()
        || spec.is(CommandFlag.WHOLE_KEYSPACE)
        || spec.is(CommandFlag.BLOCKING)
        || spec.is(CommandFlag.CONTROLS_TRANSACTION);
  }

  /** The open writes that a command waits for. Scripts may push, but overlap with each other. */
  private int writesBefore(CommandSpec spec) {
    if (spec.transactionRunner() != null) {
      return inCluster && spec.changesData() ? writes - writingScripts : 0;
    }
    boolean handsOver =
        switch (spec.group()) {
          case LIST, SORTED_SET, STREAM -> inCluster && spec.is(CommandFlag.DENYOOM);
          case PUBSUB -> true;
          default -> false;
        };
    return handsOver ? writes : 0;
  }

  private List<Key> keysOf(CommandSpec spec, byte[][] arguments) {
    List<Key> named = new ArrayList<>();
    for (int position : spec.keyPositions(arguments)) {
      named.add(new Key(session.database(), arguments[position]));
    }
    return named;
  }

  /** A command has started, and is not answered yet. */
  public Open begin(@Nullable CommandSpec spec, byte[][] arguments) {
    Open command =
        spec == null || isBarrier(spec)
            ? BARRIER
            : new Open(
                keysOf(spec, arguments),
                false,
                spec.changesData(),
                spec.transactionRunner() != null);
    keys.addAll(command.keys());
    count(command, 1);
    return command;
  }

  /** A command is answered. */
  public void end(Open command) {
    command.keys().forEach(keys::remove);
    count(command, -1);
  }

  private void count(Open command, int more) {
    barriers += command.isBarrier() ? more : 0;
    writes += command.writes() ? more : 0;
    writingScripts += command.writes() && command.isScript() ? more : 0;
  }
}
