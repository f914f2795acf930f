package dev.rondo.cluster.repair.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class RepairActionTest {
  private static final long NOW = 1000;

  record Case(
      String what,
      @Nullable Entry mine,
      @Nullable Entry theirs,
      long mySettledUpTo,
      long theirSettledUpTo,
      RepairAction verdict,
      RepairAction fromTheOtherSide) {}

  private static Entry live(RowVersion clock, long expireAtMillis) {
    return new Entry(
        DataType.STRING, clock, expireAtMillis, 0, SingleElement.of(new Dot(1, 1, 1), new byte[1]));
  }

  private static Entry live(RowVersion clock) {
    return live(clock, Entry.NO_EXPIRY);
  }

  private static Entry dead(RowVersion clock) {
    return new Entry(DataType.STRING, clock, Entry.NO_EXPIRY, 0, Elements.NONE);
  }

  static Stream<Case> cases() {
    RowVersion a50 = RowVersion.EMPTY.advance(1, 50);
    RowVersion b60 = RowVersion.EMPTY.advance(2, 60);
    RowVersion both = a50.merge(b60);
    return Stream.of(
        new Case("older", live(a50), live(both), 0, 0, RepairAction.PULL, RepairAction.PUSH),
        new Case("concurrent", live(a50), live(b60), 0, 0, RepairAction.BOTH, RepairAction.BOTH),
        new Case(
            "deleted later", live(a50), dead(both), 99, 99, RepairAction.PULL, RepairAction.PUSH),
        new Case("never heard of", null, live(a50), 0, 0, RepairAction.PULL, RepairAction.PUSH),
        new Case(
            "newer than settled", null, live(a50), 40, 40, RepairAction.PULL, RepairAction.PUSH),
        new Case("lost by me", null, live(a50), 50, 50, RepairAction.PULL, RepairAction.PUSH),
        new Case(
            "lost, they know more", null, live(a50), 50, 70, RepairAction.PULL, RepairAction.PUSH),
        new Case("purged by me", null, dead(a50), 50, 50, RepairAction.SAME, RepairAction.SAME),
        new Case(
            "purged while they were away",
            null,
            live(a50),
            50,
            40,
            RepairAction.DROP_THEIRS,
            RepairAction.DROP_MINE),
        new Case(
            "purged, and they have the tombstone still",
            null,
            dead(a50),
            50,
            0,
            RepairAction.DROP_THEIRS,
            RepairAction.DROP_MINE),
        new Case(
            "expired, and a tombstone there",
            live(a50, 900),
            dead(a50),
            0,
            0,
            RepairAction.SAME,
            RepairAction.SAME),
        new Case(
            "a clock was ahead there",
            live(a50, 1100),
            dead(a50),
            0,
            0,
            RepairAction.PUSH,
            RepairAction.PULL));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void bothSidesDecideTheSame(Case one) {
    RepairAction.Sides sides =
        new RepairAction.Sides(one.mySettledUpTo(), one.theirSettledUpTo(), NOW);
    RepairAction.Sides turned =
        new RepairAction.Sides(one.theirSettledUpTo(), one.mySettledUpTo(), NOW);
    assertThat(RepairAction.of(one.mine(), one.theirs(), sides)).isEqualTo(one.verdict());
    assertThat(RepairAction.of(one.theirs(), one.mine(), turned)).isEqualTo(one.fromTheOtherSide());
  }
}
