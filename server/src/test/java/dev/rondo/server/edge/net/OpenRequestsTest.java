package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** How the bound of open requests follows the rate of the answers. */
class OpenRequestsTest {
  private static final long REQUEST = OpenRequests.REQUEST_BYTES;

  private final OpenRequests open = new OpenRequests(1);
  private long openRequests;

  /** Starts as many requests as are admitted; returns how many are open then. */
  private long fill() {
    for (; open.hasRoom(OpenRequests.FREE_REQUESTS); openRequests++) {
      open.changed(REQUEST);
    }
    return openRequests;
  }

  /** Runs some ticks under full load, with so many answers in each. */
  private long openAfter(int ticks, int answers) {
    for (int tick = 0; tick < ticks; tick++) {
      for (int i = 0; i < answers; i++) {
        var unused = fill();
        open.changed(-REQUEST);
        openRequests--;
      }
      open.tick();
    }
    return fill();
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
    var unused = openAfter(1, 10_000);

    assertThat(openAfter(20, 200)).isEqualTo(200L * OpenRequests.TICKS_OF_WORK);
  }
}
