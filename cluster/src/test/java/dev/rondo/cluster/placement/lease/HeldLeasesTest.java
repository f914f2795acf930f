package dev.rondo.cluster.placement.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.SlotLeases.Lease;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which leases a majority of three replicas has granted to node 1. */
final class HeldLeasesTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId C = new NodeId(3);

  private final HeldLeases held = new HeldLeases();

  private static HeldLeases.Round round(long number) {
    return new HeldLeases.Round(new Lease(number, number), number, 0);
  }

  private void granted(NodeId by, long round, int... slots) {
    BitSet set = new BitSet();
    for (int slot : slots) {
      set.set(slot);
    }
    held.granted(by, round(round), set, _ -> List.of(SELF, B, C));
  }

  private @Nullable Long number(int slot) {
    HeldLeases.Round round = held.round(slot);
    return round == null ? null : round.lease().number();
  }

  @Test
  void majorityGrants() {
    granted(SELF, 1, 5);
    assertThat(number(5)).isNull();
    granted(B, 1, 5);
    assertThat(number(5)).isEqualTo(1);
    assertThat(number(6)).isNull();
  }

  /** The lease lasts from the latest round that a majority granted, not from this node's own. */
  @Test
  void oneReplicaAloneDoesNotRenew() {
    granted(SELF, 1, 5);
    granted(B, 1, 5);
    granted(SELF, 2, 5);
    assertThat(number(5)).isEqualTo(1);
    granted(C, 2, 5);
    assertThat(number(5)).isEqualTo(2);
  }

  @Test
  void refusedSlotIsLostUnlessTheOthersGrantIt() {
    granted(SELF, 1, 5, 6);
    granted(B, 1, 5, 6);
    granted(C, 1, 5);
    granted(B, 2);
    assertThat(number(5)).isEqualTo(1);
    assertThat(number(6)).isNull();
  }

  @Test
  void lateAnswerChangesNothing() {
    granted(SELF, 2, 5);
    granted(B, 2, 5);
    granted(B, 1);
    assertThat(number(5)).isEqualTo(2);
  }

  @Test
  void droppedSlotNeedsNewMajority() {
    granted(SELF, 1, 5);
    granted(B, 1, 5);
    BitSet dropped = new BitSet();
    dropped.set(5);
    held.drop(dropped);
    assertThat(number(5)).isNull();
    granted(SELF, 2, 5);
    assertThat(number(5)).isNull();
    granted(C, 2, 5);
    assertThat(number(5)).isEqualTo(2);
  }
}
