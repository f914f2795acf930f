package dev.rondo.cluster.placement.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.SlotLeases;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class LeaseStatesTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);

  private final LeaseStates states = new LeaseStates(_ -> List.of(SELF, OTHER, new NodeId(3)));

  private static BitSet slotsBelow(int end) {
    BitSet slots = new BitSet();
    slots.set(0, end);
    return slots;
  }

  private HeldLeases.Round request(long number, int slots) {
    HeldLeases.Round round =
        new HeldLeases.Round(new SlotLeases.Lease(number, number + 100), number, 0);
    states.want(slotsBelow(slots));
    states.roundBegan(SELF, round, slotsBelow(slots), 0, Objects::nonNull);
    return round;
  }

  @Test
  void countsAcquiredLeasesButNoRenewals() {
    HeldLeases.Round first = request(1, 3);
    assertThat(states.acquired()).isZero();

    states.answered(OTHER, first, slotsBelow(3), 0, Objects::nonNull);
    states.answered(OTHER, request(2, 2), slotsBelow(2), 0, Objects::nonNull);
    assertThat(states.acquired()).isEqualTo(3);

    states.answered(OTHER, request(3, 3), slotsBelow(3), 0, Objects::nonNull);
    assertThat(states.acquired()).isEqualTo(4);
  }

  @Test
  void lateGrantDoesNotCountForASlotThatWasReturnedMeanwhile() {
    HeldLeases.Round first = request(1, 2);
    request(2, 1);
    HeldLeases.Round third = request(3, 2);

    states.answered(OTHER, first, slotsBelow(2), 0, Objects::nonNull);
    assertThat(states.round(0)).isEqualTo(first);
    assertThat(states.round(1)).isNull();

    states.answered(OTHER, third, slotsBelow(2), 0, Objects::nonNull);
    assertThat(states.round(1)).isEqualTo(third);
  }
}
