package dev.rondo.server.simulation;

import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Command;
import dev.rondo.cluster.linearizability.Model;

/** One command or transaction of a {@link Traffic}, with its answer. */
final class Exchange {
  private final String client;
  private final String line;
  private final long beganNanos;
  private Answer answer = new Answer(Answer.Outcome.UNDER_WAY, "");
  private long endedNanos;

  Exchange(String client, String line, long beganNanos) {
    this.client = client;
    this.line = line;
    this.beganNanos = beganNanos;
  }

  void end(Answer given, long nowNanos) {
    answer = given.isDone() ? new Answer(given.outcome(), Model.sorted(line, given.text())) : given;
    endedNanos = nowNanos;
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
        ? Call.answered(client, Model.quiet(part), beganNanos, endedNanos, "")
        : Call.unanswered(client, Model.quiet(part), beganNanos);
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

  /**
   * @param mayBeRepeated whether a node may have sent it again; a repeated HSET finds no new field
   */
  Call asCall(boolean mayBeRepeated) {
    boolean isQuiet = mayBeRepeated && line.startsWith("HSET ");
    Command command = isQuiet ? Model.quiet(line) : Model.command(line);
    return answer.isDone()
        ? Call.answered(client, command, beganNanos, endedNanos, isQuiet ? "" : answer.text())
        : Call.unanswered(client, command, beganNanos);
  }

  @Override
  public String toString() {
    return "%s at %.1f ms (%s): %s".formatted(client, beganNanos / 1e6, line, answer);
  }
}
