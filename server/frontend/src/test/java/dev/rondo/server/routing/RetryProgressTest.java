package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.request.forward.MovedException;
import dev.rondo.cluster.request.forward.UnansweredException;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.routing.RetryProgress.Step;
import dev.rondo.server.routing.peer.RoutingSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The table of retries, without a cluster. The request timeout is two seconds. */
final class RetryProgressTest implements RetryProgress.Facts {
  private static final NodeId OTHER = new NodeId(2);
  private final ClusterException refused = ClusterException.unavailable("refused");
  private final ClusterException lost = ClusterException.timeout("lost");
  private static final Step FAIL = new Step.Fail();

  private RetryProgress progress = RetryProgress.NEW.begun(0);
  private long nowMillis;
  private long queuedMillis;
  private boolean writes = true;
  private boolean isLive = true;
  private int budget;

  @Override
  public RoutingSettings settings() {
    return RoutingSettings.DEFAULT;
  }

  @Override
  public long nowNanos() {
    return TimeUnit.MILLISECONDS.toNanos(nowMillis);
  }

  @Override
  public boolean writes() {
    return writes;
  }

  @Override
  public boolean mayRunAgain() {
    return true;
  }

  @Override
  public long queuedNanos() {
    return TimeUnit.MILLISECONDS.toNanos(queuedMillis);
  }

  @Override
  public boolean isOtherLiveNode(NodeId node) {
    return isLive;
  }

  @Override
  public boolean takeRetry() {
    return budget-- > 0;
  }

  private Step failure(Throwable cause) {
    RetryProgress.Decision decision = progress.afterFailure(cause, this);
    progress = decision.next();
    return decision.step();
  }

  private Step error(Throwable cause) {
    return progress.afterError(cause, this).step();
  }

  @Test
  void refusalIsRetriedWithGrowingPausesUntilTheTimeout() {
    List<Long> pauses = new ArrayList<>();
    while (failure(refused) instanceof Step.Retry(long millis)) {
      pauses.add(millis);
      nowMillis += millis;
    }

    assertThat(pauses).isSorted().startsWith(10L, 10L, 10L, 10L, 20L).endsWith(320L);
    assertThat(nowMillis).isBetween(2000L - 320, 1999L);
    assertThat(error(refused)).isEqualTo(FAIL);
  }

  @Test
  void lostWriteIsRetriedWithinTheBudgetAndThenEveryErrorIsATimeout() {
    budget = 1;

    assertThat(failure(lost)).isEqualTo(new Step.Retry(RetryGuard.LATE_MILLIS));
    assertThat(failure(refused)).isEqualTo(new Step.Retry(10));
    assertThat(failure(lost)).isEqualTo(FAIL);
    assertThat(error(CommandException.wrongType())).isEqualTo(new Step.TimeOut(0));
    assertThat(error(new LargeCommandException())).isEqualTo(new Step.TimeOut(0));
  }

  @Test
  void lostReadHasNoUnknownOutcome() {
    writes = false;

    assertThat(failure(lost)).isEqualTo(FAIL);
    assertThat(progress.mayHaveRun()).isFalse();
    assertThat(error(lost)).isEqualTo(FAIL);
  }

  @Test
  void timeoutWaitsForTheLatestFence() {
    budget = 2;
    failure(new UnansweredException("first", 700));
    nowMillis = 100;
    failure(new UnansweredException("second", 200));

    assertThat(error(lost)).isEqualTo(new Step.TimeOut(600));
    nowMillis = 701;
    assertThat(error(lost)).isEqualTo(new Step.TimeOut(0));
  }

  @Test
  void redirectIsFollowedToALiveNodeButNotTwiceInARow() {
    MovedException moved = new MovedException(OTHER);

    assertThat(failure(moved)).isEqualTo(new Step.Follow(OTHER));
    assertThat(failure(moved)).isEqualTo(new Step.Retry(10));
    isLive = false;
    assertThat(failure(moved)).isEqualTo(new Step.Retry(10));
    isLive = true;
    nowMillis = 2000;
    assertThat(failure(moved)).isEqualTo(FAIL);
  }

  @Test
  void largeCommandIsAwaitedUntilOneTimeAndRestartsTheTimeout() {
    Step awaits = new Step.AwaitLargeCommand(TimeUnit.SECONDS.toNanos(18));

    assertThat(failure(new LargeCommandException())).isEqualTo(awaits);
    nowMillis = 5000;
    assertThat(error(new LargeCommandException())).isEqualTo(awaits);
    assertThat(failure(refused)).isEqualTo(new Step.Retry(10));
  }

  @Test
  void writeThatWasQueuedForLongGetsANewTimeoutTwice() {
    queuedMillis = 2000;
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      nowMillis += queuedMillis;
      steps.add(failure(refused));
    }

    assertThat(steps).containsExactly(new Step.Retry(10), new Step.Retry(10), FAIL);
  }

  @Test
  void overloadIsNotRetried() {
    assertThat(failure(ClusterException.overloaded("full"))).isEqualTo(FAIL);
  }
}
