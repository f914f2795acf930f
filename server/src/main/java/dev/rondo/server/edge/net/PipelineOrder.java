package dev.rondo.server.edge.net;

import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.edge.session.Session;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which of a client's commands may start while earlier ones have no reply yet.
 *
 * <p>Commands on different keys overlap. Each coordinator lets the writes take effect in their
 * order ({@link dev.rondo.cluster.keyspace.WriteOrder}). Between coordinators there is no order, so
 * a command that hands work to other clients waits for all earlier writes. Scripts with the same
 * first key overlap as a <i>line</i>, whose order the routing keeps. Used only on the connection's
 * event loop.
 */
public final class PipelineOrder {
  /**
   * A command without a reply.
   *
   * @param isBarrier whether no later command may start before its reply
   */
  public record Open(
      List<Key> keys, boolean isBarrier, boolean writes, boolean isScript, boolean isInLine) {}

  private static final Open BARRIER = new Open(List.of(), true, false, false, false);

  private final Session session;
  private final boolean inCluster;
  private final Set<Key> keys = new HashSet<>();

  /** The open scripts of the line, the oldest first. */
  private final Deque<Open> line = new ArrayDeque<>(0);

  private int barriers;
  private int writes;
  private int writingScripts;

  public PipelineOrder(Session session, boolean inCluster) {
    this.session = session;
    this.inCluster = inCluster;
  }

  /** Whether a command may start while some are open. */
  public boolean mayOverlap(Command command) {
    return barriers == 0
        && !isBarrier(command.spec())
        && session.multi().transaction() == null
        && command.hasArity()
        && writesBefore(command.spec()) == 0
        && mayUse(command.spec(), command.keys(session.database()));
  }

  /**
   * Only the first script of a line has its turn among the client's writes, so others wait for the
   * rest.
   */
  private boolean mayUse(CommandSpec spec, List<Key> named) {
    return !isAnyOpen(named)
        && (line.isEmpty()
            || joinsLine(spec, named)
            || (line.size() == 1 && Collections.disjoint(line.element().keys(), named)));
  }

  private boolean joinsLine(CommandSpec spec, List<Key> named) {
    return spec.isWritingScript()
        && !named.isEmpty()
        && writes == line.size()
        && (line.isEmpty() || line.element().keys().get(0).equals(named.get(0)));
  }

  private boolean isAnyOpen(List<Key> named) {
    for (int i = 0; i < named.size(); i++) {
      if (keys.contains(named.get(i))) {
        return true;
      }
    }
    return false;
  }

  /** Whether a command overlaps with no other. */
  static boolean isBarrier(CommandSpec spec) {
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

  /** A command has started, and is not answered yet. */
  public Open begin(Command command) {
    CommandSpec spec = command.spec();
    if (isBarrier(spec) || !command.hasArity()) {
      count(BARRIER, 1);
      return BARRIER;
    }
    List<Key> named = command.keys(session.database());
    Open open =
        new Open(
            named,
            false,
            spec.changesData(),
            spec.transactionRunner() != null,
            joinsLine(spec, named));
    if (open.isInLine()) {
      line.add(open);
    } else {
      for (int i = 0; i < named.size(); i++) {
        keys.add(named.get(i));
      }
    }
    count(open, 1);
    return open;
  }

  /** A command is answered. */
  public void end(Open command) {
    count(command, -1);
    if (command.isInLine()) {
      line.remove(command);
    } else {
      for (int i = 0; i < command.keys().size(); i++) {
        keys.remove(command.keys().get(i));
      }
    }
  }

  private void count(Open command, int more) {
    barriers += command.isBarrier() ? more : 0;

    writes += command.writes() ? more : 0;
    writingScripts += command.writes() && command.isScript() ? more : 0;
  }
}
