package dev.rondo.cluster.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DataLimitStateTest {
  private static final long SECOND = 1_000_000_000L;

  private final DataLimitState state = new DataLimitState();
  private boolean othersHaveRoom = true;
  private boolean isUp = true;
  private long nowNanos;

  /** Each character is a second: R if data are refused. The result has Y where the node yields. */
  private String run(String refusals) {
    StringBuilder result = new StringBuilder();
    for (int i = 0; i < refusals.length(); i++) {
      nowNanos += SECOND;
      state.refuses(refusals.charAt(i) == 'R', nowNanos);
      result.append(state.yields(othersHaveRoom, isUp, nowNanos) ? 'Y' : '.');
    }
    return result.toString();
  }

  @Test
  void yieldsAfterSomeSecondsAndReturnsLongAfterItHasRoom() {
    assertThat(run("RRRR...R..........")).isEqualTo("...YYYYYYYYYYYYYY.");
    assertThat(state.isFull()).isFalse();
  }

  @Test
  void aSizeThatSwingsAroundTheLimitIsFullButDoesNotYield() {
    assertThat(run("RR.RRR..RR.")).isEqualTo("...........");
    assertThat(state.isFull()).isTrue();
  }

  @Test
  void returnsAtOnceWhenItIsNeeded() {
    assertThat(run("RRRR")).isEqualTo("...Y");
    othersHaveRoom = false;
    assertThat(run("RRRRR")).isEqualTo(".....");
  }

  @Test
  void aNodeThatCatchesUpGetsTimeToEvict() {
    isUp = false;
    assertThat(run("RRRRR")).isEqualTo(".....");
    isUp = true;
    assertThat(run("RR...")).isEqualTo(".....");
  }
}
