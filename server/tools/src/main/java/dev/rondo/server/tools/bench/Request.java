package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.RedisValue;
import java.util.List;

/** A command, or the steps of a web request, and its progress. */
final class Request {
  static final int UNCHECKED = -1;

  private static final RedisValue EMPTY_ARRAY = new RedisValue.Whole(0);

  final boolean isRead;

  /** The step that is in flight, or is sent next. */
  Step step;

  /** Whether a step found no session. */
  boolean isMissing;

  /** The session whose versions {@link Versions} checks with this request. */
  int session = UNCHECKED;

  /** The version that it writes, or the oldest that it may read. */
  int version;

  int client;
  long dueNanos;
  int redirections;

  /** Whether it is retried after any failure, until its timeout. */
  boolean insists;

  boolean wasRetried;
  boolean isAsking;

  /** Where its result counts. */
  List<Tally> tallies = List.of();

  private final List<Step> steps;
  private int completedSteps;

  Request(boolean isRead, byte[]... words) {
    this(isRead, List.of(new Step(words, false)));
  }

  Request(List<Step> steps) {
    this(false, steps);
  }

  private Request(boolean isRead, List<Step> steps) {
    this.isRead = isRead;
    this.steps = steps;
    this.step = steps.getFirst();
  }

  /** Takes the reply to the current step, and returns whether another step follows. */
  boolean advance(RedisValue reply) {
    isMissing |=
        reply instanceof RedisValue.Nil
            ? isRead || step.loadsSession
            : step.loadsSession && reply.equals(EMPTY_ARRAY);
    if (++completedSteps == steps.size()) {
      return false;
    }
    step = steps.get(completedSteps);
    redirections = 0;
    return true;
  }
}
