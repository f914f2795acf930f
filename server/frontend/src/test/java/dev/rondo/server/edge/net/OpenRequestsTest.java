package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** How the bound of open requests follows the rate of the answers. */
class OpenRequestsTest {
  private static final long REQUEST = OpenRequests.REQUEST_BYTES;

  private final List<Runnable> tasksOfLoop = new ArrayList<>();
  private final OpenRequests open =
      new OpenRequests(
          List.<Executor>of(tasksOfLoop::add), () -> this.nowNanos, () -> 0, () -> this.forwarded);
  private long forwarded;
  private long forwardedPerTick;
  private final OpenRequests.ClientWork busy = new OpenRequests.ClientWork();
  private long nowNanos;
  private long openRequests;

  /** Starts as many requests as are admitted; returns how many are open then. */
  private long fill() {
    for (; open.hasRoom(busy, OpenRequests.FREE_REQUESTS, 0); openRequests++) {
      open.changed(REQUEST);
    }
    return openRequests;
  }

  /** Runs some ticks under full load, with so many answers in each. */
  private long openAfter(int ticks, int answers) {
    for (int tick = 0; tick < ticks; tick++) {
      for (int i = 0; i < answers; i++) {
        var _ = fill();
        open.changed(-REQUEST);
        openRequests--;
      }
      open.tick();
      endIteration();
    }
    return fill();
  }

  private void endIteration() {
    tasksOfLoop.forEach(Runnable::run);
    tasksOfLoop.clear();
  }

  @Test
  void lateEventLoopAdmitsLessThanTheMinimumAndRecoversInSteps() {
    long usual = fill();
    for (int tick = 0; tick < 3; tick++) {
      open.tick();
    }
    open.changed(-usual * REQUEST);
    openRequests = 0;
    assertThat(fill()).isEqualTo(usual / 16);

    endIteration();
    assertThat(openAfter(1, 0)).isEqualTo(usual / 16 + OpenRequests.STEP_BYTES / REQUEST);
    assertThat(openAfter(20, 0)).isEqualTo(usual);
  }

  @Test
  void clientThatComesLaterGetsTheSameShare() {
    long[] bytes = new long[2];
    for (int turn = 0; turn < 1000; turn++) {
      int client = turn % 2;
      if (bytes[client] > 0) {
        bytes[client] -= REQUEST;
        open.changed(-REQUEST);
      }
      for (;
          open.hasRoom(busy, OpenRequests.FREE_REQUESTS, bytes[client]);
          bytes[client] += REQUEST) {
        open.changed(REQUEST);
      }
    }
    assertThat(bytes[1]).isBetween(bytes[0] * 9 / 10, bytes[0] * 11 / 10);
  }

  /** The busy client fills the bound, and each iteration of the loop takes 5 ms. */
  private long openAfterLateTicks(int lightRequests) {
    Command get = new CommandTable(List.of()).command(new byte[][] {{'x'}});
    OpenRequests.ClientWork light = new OpenRequests.ClientWork();
    for (int tick = 0; tick < 20; tick++) {
      long admitted = fill();
      for (int i = 0; i < 1000; i++) {
        var _ = open.weigh(busy, get, OpenRequests.FREE_REQUESTS);
      }
      for (int i = 0; i < lightRequests; i++) {
        assertThat(open.weigh(light, get, tick == 0 ? 0 : OpenRequests.FREE_REQUESTS)).isZero();
      }
      forwarded += forwardedPerTick;
      open.tick();
      nowNanos += 5_000_000;
      endIteration();
      open.changed(-admitted * REQUEST);
      openRequests = 0;
    }
    return fill();
  }

  @Test
  void busyClientYieldsToALightOneWhileTheLoopIsLate() {
    assertThat(openAfterLateTicks(10)).isLessThan(5);
  }

  @Test
  void busyClientYieldsToTheLightClientsOfOtherNodes() {
    forwardedPerTick = 10;
    assertThat(openAfterLateTicks(0)).isLessThan(5);
  }

  @Test
  void busyClientDoesNotYieldToTheBusyClientsOfOtherNodes() {
    forwardedPerTick = 1000;
    assertThat(openAfterLateTicks(0)).isGreaterThanOrEqualTo(OpenRequests.MIN_BYTES / REQUEST);
  }

  @Test
  void busyClientDoesNotYieldToAHealthCheck() {
    assertThat(openAfterLateTicks(1)).isGreaterThanOrEqualTo(OpenRequests.MIN_BYTES / REQUEST);
  }

  @Test
  void nodeThatHasJustStartedAdmitsLittle() {
    assertThat(fill()).isEqualTo(OpenRequests.MIN_BYTES / REQUEST);
  }

  @Test
  void fastNodeAdmitsMuchAtOnce() {
    assertThat(openAfter(1, 10_000)).isEqualTo(OpenRequests.BYTES_PER_LOOP / REQUEST);
  }

  @Test
  void nodeThatSlowsDownAdmitsTheWorkOfAFewTicks() {
    var _ = openAfter(1, 10_000);

    assertThat(openAfter(20, 200)).isEqualTo(200L * OpenRequests.TICKS_OF_WORK);
  }
}
