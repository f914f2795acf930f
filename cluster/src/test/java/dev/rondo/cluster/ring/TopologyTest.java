package dev.rondo.cluster.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Plan.Kind;
import dev.rondo.cluster.ring.Plan.Phase;
import dev.rondo.cluster.upgrade.ClusterVersion;
import dev.rondo.storage.key.Slots;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TopologyTest {
  private static final NodeId KEEPER = new NodeId(1);
  private static final TokenAllocator ALLOCATOR = new TokenAllocator(KEEPER);
  private static final Ring THREE = ALLOCATOR.create(List.of(node(1), node(2), node(3)), 2);
  private static final Ring FOUR = ALLOCATOR.join(THREE, node(4));

  private static RingNode node(long id) {
    return new RingNode(new NodeId(id), 100, "", "");
  }

  private static Topology joining() {
    return Topology.of(THREE).begin(Kind.JOIN, FOUR, List.of(), KEEPER);
  }

  private static Phase phase(Topology topology) {
    return Objects.requireNonNull(topology.plan()).phase();
  }

  @Test
  void eachPhaseHasItsOwnEpoch() {
    Topology prepare = joining();
    Topology move = prepare.advance(KEEPER);
    Topology switching = move.advance(KEEPER);
    Topology done = switching.advance(KEEPER);
    assertThat(List.of(phase(prepare), phase(move), phase(switching)))
        .containsExactly(Phase.PREPARE, Phase.MOVE, Phase.SWITCH);
    assertThat(done.plan()).isNull();
    assertThat(List.of(prepare.epoch(), move.epoch(), switching.epoch(), done.epoch()))
        .containsExactly(2L, 3L, 4L, 5L);
    for (Topology before : List.of(prepare, move)) {
      assertThat(before.ring().hasSameSlotsAs(THREE)).isTrue();
    }
    for (Topology after : List.of(switching, done)) {
      assertThat(after.ring().hasSameSlotsAs(FOUR)).isTrue();
    }
    for (Topology each : List.of(prepare, move, switching)) {
      assertThat(each.origin().hasSameSlotsAs(THREE)).isTrue();
      assertThat(each.target().hasSameSlotsAs(FOUR)).isTrue();
      assertThat(each.participants()).hasSize(4);
      assertThat(each.contains(new NodeId(4))).isTrue();
      assertThat(done.follows(each)).isTrue();
      assertThat(each.follows(Topology.of(THREE))).isTrue();
    }
  }

  @Test
  void gainedSlotsAreLostByOthers() {
    Topology move = joining().advance(KEEPER);
    int gained = move.toBeGained(new NodeId(4)).stream().mapToInt(SlotRun::slots).sum();
    int lost = 0;
    for (long id = 1; id <= 3; id++) {
      assertThat(move.toBeGained(new NodeId(id))).isEmpty();
      lost += move.toBeLost(new NodeId(id)).stream().mapToInt(SlotRun::slots).sum();
    }
    assertThat(gained)
        .isEqualTo(lost)
        .isBetween(Slots.COUNT * 2 / 4 - 200, Slots.COUNT * 2 / 4 + 200);
    assertThat(move.gains(new NodeId(4)).stream().mapToInt(Movement::slots).sum())
        .isEqualTo(gained);
    assertThat(joining().gains(new NodeId(4))).isEmpty();
  }

  @Test
  void onlyMovingSlotsWaitInSwitch() {
    Topology switching = joining().advance(KEEPER).advance(KEEPER);
    int waiting = 0;
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      boolean moves = !THREE.preferenceList(slot).equals(FOUR.preferenceList(slot));
      assertThat(switching.isSwitching(slot)).isEqualTo(moves);
      waiting += moves ? 1 : 0;
    }
    assertThat(waiting).isLessThan(Slots.COUNT);
  }

  @Test
  void planCanBeCancelledBeforeSwitch() {
    Topology cancelled = joining().advance(KEEPER).cancel(KEEPER);
    assertThat(cancelled.plan()).isNull();
    assertThat(cancelled.ring().hasSameSlotsAs(THREE)).isTrue();
    assertThat(cancelled.epoch()).isEqualTo(4);
    Topology switching = joining().advance(KEEPER).advance(KEEPER);
    assertThatThrownBy(() -> switching.cancel(KEEPER)).isInstanceOf(IllegalStateException.class);
    assertThat(switching.withoutPlan()).isSameAs(switching);
  }

  @Test
  void nodeMissingInSwitchIsRefusedAfterEpochJump() {
    Topology move = joining().advance(KEEPER);
    Topology switching = move.advance(KEEPER);
    Topology jumpEpoch = switching.jumpEpoch(KEEPER);
    Topology done = jumpEpoch.advance(KEEPER);
    int moving = 0;
    while (!switching.isSwitching(moving)) {
      moving++;
    }
    int staying = 0;
    while (switching.isSwitching(staying)) {
      staying++;
    }
    assertThat(jumpEpoch.follows(switching)).isTrue();
    assertThat(jumpEpoch.isSwitching(moving)).isTrue();
    assertThat(done.plan()).isNull();
    assertThat(switching.missedEpochJump(move.epoch())).isFalse();
    assertThat(jumpEpoch.missedEpochJump(move.epoch())).isTrue();
    assertThat(jumpEpoch.missedEpochJump(switching.epoch())).isFalse();
    assertThat(done.missedEpochJump(switching.epoch())).isTrue();
    assertThat(done.missedEpochJump(jumpEpoch.epoch())).isFalse();
    assertThat(jumpEpoch.refusesWrites(move.epoch(), staying)).isTrue();
    assertThat(jumpEpoch.refusesWrites(switching.epoch(), staying)).isFalse();
    assertThat(jumpEpoch.refusesWrites(switching.epoch(), moving)).isTrue();
    assertThat(jumpEpoch.refusesWrites(jumpEpoch.epoch(), moving)).isFalse();
  }

  @Test
  void switchWaitsForMajorityOfOldReplicas() {
    Ring five =
        ALLOCATOR.create(IntStream.rangeClosed(1, 5).mapToObj(TopologyTest::node).toList(), 3);
    Topology switching =
        Topology.of(five)
            .begin(Kind.JOIN, ALLOCATOR.join(five, node(6)), List.of(), KEEPER)
            .advance(KEEPER)
            .advance(KEEPER);
    assertThat(switching.canSwitchWithout(Set.of(new NodeId(2)))).isTrue();
    assertThat(switching.canSwitchWithout(Set.of(new NodeId(6)))).isTrue();
    assertThat(switching.canSwitchWithout(Set.of(new NodeId(2), new NodeId(3)))).isFalse();
  }

  @Test
  void lostNodeIsNotWaitedFor() {
    Ring replaced = ALLOCATOR.replace(THREE, new NodeId(2), node(5));
    Topology begun =
        Topology.of(THREE).begin(Kind.REPLACE, replaced, List.of(new NodeId(2)), KEEPER);
    assertThat(begun.participants())
        .containsExactlyInAnyOrder(new NodeId(1), new NodeId(3), new NodeId(5));
    assertThat(begun.toBeGained(new NodeId(5)).stream().mapToInt(SlotRun::slots).sum())
        .isEqualTo(begun.toBeLost(new NodeId(2)).stream().mapToInt(SlotRun::slots).sum());
  }

  @Test
  void newSlotsBelongToANodeOnlyAfterItHasClearedThem() {
    Topology prepare = joining();
    NodeId fresh = new NodeId(4);
    int gained = prepare.toBeGained(fresh).stream().mapToInt(SlotRun::slots).sum();
    assertThat(prepare.slotsOf(fresh).cardinality()).isZero();
    assertThat(prepare.advance(KEEPER).slotsOf(fresh).cardinality()).isEqualTo(gained).isPositive();
  }

  @Test
  void ringWithoutPlanDoesNotFollow() {
    Topology forgotten = Topology.of(ALLOCATOR.leave(FOUR, new NodeId(4)));
    Ring apart = new TokenAllocator(new NodeId(7)).create(List.of(node(7), node(8)), 2);
    assertThat(Topology.of(apart).follows(Topology.of(THREE))).isFalse();
    assertThat(forgotten.follows(Topology.of(FOUR))).isFalse();
    assertThat(forgotten.hasLost(new NodeId(4), Topology.of(FOUR))).isTrue();
    assertThat(forgotten.hasLost(new NodeId(1), Topology.of(FOUR))).isFalse();
    assertThat(Topology.of(apart).hasLost(new NodeId(1), Topology.of(THREE))).isFalse();
  }

  @Test
  void bytesAreFixed() {
    Ring one =
        new Ring(
            3,
            KEEPER,
            ClusterIdentity.of(KEEPER, ClusterVersion.OLDEST),
            1,
            false,
            List.of(node(1)),
            new int[Slots.COUNT]);
    Topology topology =
        new Topology(
            one, new Plan(Kind.REPLACE, Phase.SWITCH, one, List.of(new NodeId(9), new NodeId(10))));
    String ring = HexFormat.of().formatHex(RingCodec.encode(one));
    String length = HexFormat.of().toHexDigits(ring.length() / 2);
    assertThat(HexFormat.of().formatHex(TopologyCodec.encode(topology)))
        .isEqualTo(
            "02"
                + "03"
                + "03"
                + "0002"
                + "0000000000000009"
                + "000000000000000a"
                + length
                + ring
                + ring);
    assertThat(TopologyCodec.decode(TopologyCodec.encode(topology))).isEqualTo(topology);
    assertThat(TopologyCodec.encode(Topology.of(one))).isEqualTo(RingCodec.encode(one));
    assertThat(TopologyCodec.decode(RingCodec.encode(one))).isEqualTo(Topology.of(one));
  }

  @Test
  void bytesOfDonorsAreFixed() {
    Donors donors = Donors.forgotten(new NodeId(9)).merged(Donors.of(List.of(new NodeId(10))));
    byte[] plain = TopologyCodec.encode(joining());
    byte[] bytes = TopologyCodec.encode(joining(), donors);

    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo(
            "080002"
                + "000000000000000a00000001"
                + "00000000000000097ffffffe"
                + HexFormat.of().formatHex(plain));
    assertThat(TopologyCodec.decode(bytes)).isEqualTo(joining());
    assertThat(TopologyCodec.decodeDonors(bytes)).isEqualTo(donors);
    assertThat(TopologyCodec.encode(joining(), Donors.NONE)).isEqualTo(plain);
    assertThatThrownBy(() -> TopologyCodec.decode(Arrays.copyOf(bytes, 20)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void malformedBytesAreRefused() {
    byte[] good = TopologyCodec.encode(joining());
    for (int i = 1; i < 5; i++) {
      byte[] bad = good.clone();
      bad[i] = 99;
      assertThatThrownBy(() -> TopologyCodec.decode(bad))
          .isInstanceOf(IllegalArgumentException.class);
    }
    for (int length = 0; length < 200; length++) {
      byte[] cut = Arrays.copyOf(good, length);
      assertThatThrownBy(() -> TopologyCodec.decode(cut))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
