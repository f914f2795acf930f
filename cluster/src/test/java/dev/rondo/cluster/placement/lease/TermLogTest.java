package dev.rondo.cluster.placement.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

final class TermLogTest {
  private final Simulation simulation = new Simulation(1);
  private final TermLog log = new TermLog(new NodeId(1).toString());

  private void hold(long term, int first, int end) {
    BitSet slots = new BitSet();
    slots.set(first, end);
    simulation.after(0, "a new term", () -> log.update(Terms.NONE.with(term, slots), 0));
    simulation.runFor(Duration.ofMillis(1));
  }

  @Test
  void termThatFallsFailsTheSimulation() {
    hold(20, 0, 4);
    hold(30, 2, 4);
    hold(10, 4, 8);

    assertThatThrownBy(() -> hold(25, 1, 3))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("the term of slot 2 falls from 30 to 25");
  }

  @Test
  void onlyTheFirstRangesAreNamed() {
    BitSet slots = new BitSet();
    slots.set(3, 6);
    assertThat(TermLog.describe(slots)).isEqualTo("3 slots: 3-5");

    for (int slot = 10; slot < 30; slot += 2) {
      slots.set(slot);
    }
    assertThat(TermLog.describe(slots)).startsWith("13 slots: 3-5 10-10").endsWith("22-22 ...");
  }

  @Test
  void termsAreNewUntilTheyAreLogged() {
    Terms terms = Terms.NONE.with(7, BitSet.valueOf(new long[] {1}));
    assertThat(log.sinceNanos(terms, 10)).isEqualTo(10);
    log.update(terms, 20);
    log.update(terms, 30);
    assertThat(log.sinceNanos(terms, 40)).isEqualTo(20);
  }
}
