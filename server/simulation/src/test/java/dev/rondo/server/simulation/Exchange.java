package dev.rondo.server.simulation;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Command;
import dev.rondo.cluster.linearizability.Model;

/** One command or transaction of a {@link SimClient}, with its answer. */
sealed class Exchange permits Operation {
  /** The name of the node that received it. */
  final String node;

  final long beganNanos;
  private final Level level;
  private final String line;
  private Answer answer = new Answer(Answer.Outcome.UNDER_WAY, "");
  private long endedNanos;

  Exchange(String node, Level level, String line, long beganNanos) {
    this.node = node;
    this.level = level;
    this.line = line;
    this.beganNanos = beganNanos;
  }

  void end(Answer given, long nowNanos) {
    answer = given.isDone() ? new Answer(given.outcome(), normalized(given.text())) : given;
    endedNanos = nowNanos;
  }

  /** A reply in the form that the checker expects. */
  String normalized(String reply) {
    return Model.sorted(line, reply);
  }

  Answer.Outcome outcome() {
    return answer.outcome();
  }

  boolean isDone() {
    return answer.isDone();
  }

  boolean isRefused() {
    return outcome() == Answer.Outcome.REFUSED;
  }

  String reply() {
    return answer.text();
  }

  long endedNanos() {
    return endedNanos;
  }

  String word(int i) {
    return line.split(" ", -1)[i];
  }

  Answer answer() {
    return answer;
  }

  boolean hasEnded() {
    return answer.outcome() != Answer.Outcome.UNDER_WAY;
  }

  /** The effect on some keys, for a command that concerns all. */
  Call asPart(String part) {
    return answer.isDone()
        ? Call.answered(node, Model.quiet(part), beganNanos, endedNanos, "")
        : Call.unanswered(node, Model.quiet(part), beganNanos);
  }

  /** Something that may happen at any time after this command began. */
  Call allowing(String effect) {
    return Call.unanswered("a node", Model.quiet(effect), beganNanos);
  }

  String line() {
    return line;
  }

  long millis() {
    return (endedNanos - beganNanos) / 1_000_000;
  }

  /** What the client knows of it. */
  Call asCall(String client) {
    Command command = Model.command(line);
    return answer.isDone()
        ? Call.answered(client, command, beganNanos, endedNanos, answer.text())
        : Call.unanswered(client, command, beganNanos);
  }

  @Override
  public String toString() {
    return "%s: %s%s -> %s (%s)"
        .formatted(
            node,
            level == Level.Named.QUORUM ? "" : "AT " + level + " ",
            line,
            reply(),
            hasEnded()
                ? "%.1f to %.1f ms".formatted(beganNanos / 1e6, endedNanos / 1e6)
                : "no answer since %.1f ms".formatted(beganNanos / 1e6));
  }
}
