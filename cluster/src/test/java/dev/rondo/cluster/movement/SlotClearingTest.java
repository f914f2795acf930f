package dev.rondo.cluster.movement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.coordinator.TestPeers;
import dev.rondo.cluster.peer.InFlightLimits;
import dev.rondo.cluster.peer.Pacing;
import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.storage.Completion;
import dev.rondo.storage.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class SlotClearingTest {
  private static final int STEP_MILLIS = 50;

  @AutoClose private final TestPeers peers = new TestPeers(InFlightLimits.DEFAULT);
  private final List<String> steps = new ArrayList<>();

  @SuppressWarnings("unchecked") // only dropSlots is called
  private SlotClearing clearWhileCongested(long rowsPerStep) {
    Store store =
        TestPeers.proxy(
            Store.class,
            (proxy, method, arguments) -> {
              steps.add(arguments[0] + "-" + arguments[1]);
              peers.nowMillis += STEP_MILLIS;
              ((Completion<Long>) arguments[2]).success(rowsPerStep);
              return null;
            });
    peers.congested = Set.of(TestPeers.SELF);
    SlotClearing clearing =
        new SlotClearing(
            store, (millis, retry) -> () -> {}, new Pacing(peers, peers.timers, TestPeers.SELF));
    clearing.clear(List.of(new SlotRun(0, 49), new SlotRun(100, 149)));
    return clearing;
  }

  @Test
  void manyRowsAreDroppedInSmallStepsWhileTheNodeIsCongested() {
    SlotClearing clearing = clearWhileCongested(10_000);
    assertThat(steps).containsExactly("0-49", "100-107");
    assertThat(clearing.contains(108)).isTrue();

    peers.congested = Set.of();
    peers.pass(2 * STEP_MILLIS);

    assertThat(steps).containsExactly("0-49", "100-107", "108-149");
    assertThat(clearing.isDone()).isTrue();
  }

  @Test
  void emptySlotsNeedNoPause() {
    assertThat(clearWhileCongested(0).isDone()).isTrue();
    assertThat(steps).containsExactly("0-49", "100-149");
  }
}
