package dev.rondo.server.simulation;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A single-key command, with the versions that it read and wrote. */
final class Operation extends Exchange {

  final SimCommand command;
  final SimMember at;

  /** By the time of its node, which goes back if most clocks are set back. */
  final long beganMillis;

  /** The events it left in its key's clock. */
  final List<Dot> dots = new ArrayList<>();

  private long endedMillis;
  private @Nullable RowVersion seen;
  private boolean wasReadHere;
  private int readers;
  private @Nullable RowVersion base;

  Operation(SimCommand command, SimMember at, long beganNanos) {
    super(at.toString(), command.level(), String.join(Model.THEN, command.lines()), beganNanos);
    this.command = command;
    this.at = at;
    this.beganMillis = at.timeMillis();
  }

  /** The latest known time of its node while it ran: it may have waited for the others' time. */
  long latestMillis() {
    return Math.max(beganMillis, endedMillis);
  }

  /** It changed a row. A retry that arrives after the reply writes equal contents. */
  void wrote(Dot dot, @Nullable Entry before) {
    if (isDone()) {
      return;
    }
    dots.add(dot);
    base = before == null ? RowVersion.EMPTY : before.version();
  }

  /** Whether a version has seen this write. Of a repeated one, an attempt may be lost. */
  boolean isSeenBy(RowVersion version) {
    return dots.isEmpty() || dots.stream().anyMatch(version.clock()::includes);
  }

  /** The version that a write was made from; null when it changed nothing. */
  @Nullable RowVersion base() {
    return base;
  }

  /** The version that a read saw; null when it saw none, be it for a deletion. */
  @Nullable RowVersion seen() {
    return seen;
  }

  /** All events that it saw as a read, or left as a write. */
  RowVersion seenOrWritten() {
    RowVersion all = seen == null ? RowVersion.EMPTY : seen;
    for (Dot dot : dots) {
      all = all.merge(RowVersion.EMPTY.advance(dot.actor(), dot.counter()));
    }
    return all;
  }

  /** A node has read its key. If its own node has, that is the answer. */
  void read(NodeId node, @Nullable RowVersion version) {
    if (!hasEnded() && !wasReadHere) {
      wasReadHere = node.equals(at.id());
      // of two other nodes either may be the first to answer
      seen = wasReadHere || readers++ == 0 ? version : null;
    }
  }

  @Override
  void end(Answer given, long nowNanos) {
    super.end(given, nowNanos);
    endedMillis = at.isServing() ? at.timeMillis() : beganMillis;
  }

  @Override
  String normalized(String reply) {
    return command.asOfOneKey(reply);
  }

  /** What the client knows of it. */
  Call asCall() {
    String client = "%d at %s".formatted(command.id() / Workload.MAX_COMMANDS, at);
    return isDone()
        ? Call.answered(client, command.inRedis(), beganNanos, endedNanos(), reply())
        : Call.unanswered(client, command.inRedis(), beganNanos);
  }

  @Override
  public String toString() {
    return command + " at " + at + ": " + outcome() + " " + reply();
  }
}
