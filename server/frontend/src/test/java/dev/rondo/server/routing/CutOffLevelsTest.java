package dev.rondo.server.routing;

import static dev.rondo.cluster.Level.Named.ALL;
import static dev.rondo.cluster.Level.Named.ONE;
import static dev.rondo.cluster.Level.Named.QUORUM;
import static dev.rondo.server.routing.CutOffLevels.PATIENCE_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Node 1 of a ring in which each slot is on three consecutive nodes. */
final class CutOffLevelsTest {
  private static final Level TWO = new Level.Count(2);

  private final FixedRing ring = new FixedRing(3);
  private boolean serves = true;
  private final CutOffLevels levels = new CutOffLevels(ring.join(new NodeId(1)), () -> serves);

  CutOffLevelsTest() {
    join(2, 3);
  }

  private void join(long... nodes) {
    LongStream.of(nodes).mapToObj(NodeId::new).forEach(ring::join);
  }

  private void fail(long... nodes) {
    LongStream.of(nodes).mapToObj(NodeId::new).forEach(ring.dead::add);
  }

  private List<Level> after(int ticks) {
    IntStream.range(0, ticks).forEach(_ -> levels.tick());
    return Stream.of(ONE, TWO, QUORUM, ALL).filter(levels::contains).toList();
  }

  @Test
  void eachLevelHasItsOwnFiveSeconds() {
    fail(2);
    assertThat(after(PATIENCE_TICKS)).isEmpty();
    fail(3);
    assertThat(after(PATIENCE_TICKS)).containsExactly(ALL);
    assertThat(after(1)).containsExactly(TWO, QUORUM, ALL);
    assertThat(levels.contains(new Level.Count(9))).isTrue();
  }

  @Test
  void contactEndsItAtOnceAndRestartsTheTime() {
    fail(2, 3);
    assertThat(after(2 * PATIENCE_TICKS)).contains(QUORUM);
    ring.dead.remove(new NodeId(2));
    assertThat(after(1)).containsExactly(ALL);
    fail(2);
    assertThat(after(PATIENCE_TICKS)).containsExactly(ALL);
  }

  @Test
  void aNodeThatHasNotServedIsStillStarting() {
    serves = false;
    fail(2, 3);
    assertThat(after(2 * PATIENCE_TICKS)).isEmpty();
  }

  @Test
  void onlyTheMinorityOfALargeClusterIsCutOff() {
    join(4, 5);
    fail(4, 5);
    assertThat(after(2 * PATIENCE_TICKS)).containsExactly(ALL);
    fail(3);
    assertThat(after(2 * PATIENCE_TICKS)).containsExactly(TWO, QUORUM, ALL);
  }
}
