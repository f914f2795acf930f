package dev.rondo.cluster.model;

import static dev.rondo.cluster.model.Command.DEL;
import static dev.rondo.cluster.model.Command.EXPIRE;
import static dev.rondo.cluster.model.Command.HDEL_A;
import static dev.rondo.cluster.model.Command.HSET_A;
import static dev.rondo.cluster.model.Command.HSET_ALL;
import static dev.rondo.cluster.model.Command.HSET_B;
import static dev.rondo.cluster.model.Command.SET;
import static dev.rondo.cluster.model.Command.WRITE_BACK;
import static dev.rondo.cluster.model.MergeModel.by;
import static dev.rondo.cluster.model.Property.EQUAL_CLOCKS_MEAN_EQUAL_ROWS;
import static dev.rondo.cluster.model.Property.REMOVALS_STAY;
import static dev.rondo.cluster.model.Property.REPLACING_NEVER_ERASES;
import static dev.rondo.cluster.model.Property.SHOWN_VALUES_STAY;
import static dev.rondo.cluster.model.Property.WRITTEN_VALUES_STAY;
import static dev.rondo.cluster.model.Writer.LEASEHOLDER;
import static dev.rondo.cluster.model.Writer.WEAK_A;
import static dev.rondo.cluster.model.Writer.WEAK_B;
import static dev.rondo.cluster.model.Writer.WEAK_PRUNING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.model.MergeModel.Move;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergeModelTest {
  private static final Row PRODUCT = EntryRow.ABSENT;

  /** All properties but the limits of {@code cluster/WRITES.md}, which have tests of their own. */
  private static final Set<Property> PROMISED =
      EnumSet.complementOf(EnumSet.of(REMOVALS_STAY, SHOWN_VALUES_STAY));

  /** The first write, and what may follow. */
  @SuppressWarnings("ImmutableEnumChecker") // moves and their lists never change
  enum Scenario {
    STRING(
        new Move(LEASEHOLDER, SET),
        List.of(
            by(LEASEHOLDER, SET, DEL, EXPIRE, WRITE_BACK),
            by(WEAK_A, SET, DEL, EXPIRE),
            by(WEAK_B, SET))),
    HASH(
        new Move(LEASEHOLDER, HSET_ALL),
        List.of(
            by(LEASEHOLDER, HSET_A, HSET_B, HDEL_A, DEL, WRITE_BACK),
            by(WEAK_A, HSET_A, HSET_B, HDEL_A, EXPIRE),
            by(WEAK_B, DEL))),
    TWO_TYPES(
        new Move(LEASEHOLDER, HSET_ALL),
        List.of(by(LEASEHOLDER, SET, HSET_A, WRITE_BACK), by(WEAK_A, SET, HSET_B, EXPIRE))),
    FLOORS(
        new Move(WEAK_A, HSET_ALL),
        List.of(
            by(LEASEHOLDER, HSET_A, DEL, WRITE_BACK),
            by(WEAK_A, HSET_B),
            by(WEAK_PRUNING, HSET_A, DEL))),
    FAILED_SETS(
        new Move(LEASEHOLDER, SET),
        List.of(by(LEASEHOLDER, SET, WRITE_BACK), by(WEAK_A, SET, EXPIRE))),
    FAILED_FIELDS(
        new Move(LEASEHOLDER, HSET_ALL),
        List.of(by(LEASEHOLDER, HSET_A, WRITE_BACK), by(WEAK_A, HDEL_A, EXPIRE)));

    private final Move first;
    private final List<Move> moves;

    Scenario(Move first, List<List<Move>> moves) {
      this.first = first;
      this.moves = moves.stream().flatMap(List::stream).toList();
    }

    String counterexample(Row design, int length, Set<Property> properties) {
      return Search.of(new MergeModel(design, first, moves, length, properties)).counterexample();
    }
  }

  @ParameterizedTest
  @CsvSource({"STRING, 3", "HASH, 3", "TWO_TYPES, 3", "FLOORS, 3", "FAILED_SETS, 4"})
  void keepsItsPromises(Scenario scenario, int length) {
    assertThat(scenario.counterexample(PRODUCT, length, PROMISED)).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"FAILED_FIELDS, 4", "TWO_TYPES, 4"})
  void keepsItsPromisesInLongerHistories(Scenario scenario, int length) {
    assertThat(scenario.counterexample(PRODUCT, length, PROMISED)).isEmpty();
  }

  /** Each limit needs so many writes, and no fewer. */
  @ParameterizedTest
  @CsvSource({"REMOVALS_STAY, FAILED_FIELDS, 3", "SHOWN_VALUES_STAY, FAILED_FIELDS, 4"})
  void hasLimits(Property limit, Scenario scenario, int length) {
    assertThat(scenario.counterexample(PRODUCT, length, Set.of(limit)))
        .contains("\n" + (length + 1) + ". ");
  }

  /** No write fails here, but the last two rows look as if the leased SET had. */
  @Test
  void weakValueReturnsAfterCrossedDeletions() {
    Row first = PRODUCT.write(LEASEHOLDER, SET, 1);
    Row weak = first.write(WEAK_A, SET, 2);
    Row leased = first.write(LEASEHOLDER, SET, 3);
    Row higher = leased.write(LEASEHOLDER, DEL, 4).merge(weak);
    Row lower = weak.write(WEAK_A, DEL, 5).merge(leased);

    assertThat(Values.describe(higher.merge(lower).values())).isEqualTo("[s2]");
  }

  @Test
  void weakWritesOnTwoVariantsEraseValue() {
    Row first = PRODUCT.write(LEASEHOLDER, SET, 1);
    Row weak = first.write(WEAK_A, SET, 2);
    Row writtenBack = first.write(LEASEHOLDER, WRITE_BACK, 4);
    Row one = writtenBack.merge(weak).write(WEAK_A, EXPIRE, 5);
    Row other = writtenBack.merge(weak.write(LEASEHOLDER, SET, 3)).write(WEAK_B, EXPIRE, 6);

    assertThat(Values.describe(one.values() | other.values())).isEqualTo("[s1 s2]");
    assertThat(one.merge(other).values()).isZero();
  }

  @Test
  void needsVariants() {
    assertBreaks(EntryRow.absent(Alternatives::withoutVariants), EQUAL_CLOCKS_MEAN_EQUAL_ROWS);
  }

  @Test
  void needsValueThatStays() {
    assertBreaks(EntryRow.absent(Alternatives::withoutValueThatStays), REPLACING_NEVER_ERASES);
  }

  @Test
  void ballotsAloneLoseWeakWrites() {
    assertBreaks(EntryRow.absent(Alternatives::byBallotAlone), WRITTEN_VALUES_STAY);
  }

  /** Each merge across ballots adds an actor, and two rows that differ have to be merged again. */
  @Test
  void eventsOfMergingNodesEraseValues() {
    assertBreaks(EntryRow.absent(Alternatives::withEventOfMergingNode), REPLACING_NEVER_ERASES);
  }

  @ParameterizedTest
  @CsvSource({"FAILED_SETS, 4", "FAILED_FIELDS, 4", "TWO_TYPES, 3"})
  void versionsSideBySideHaveNoLimits(Scenario scenario, int length) {
    assertThat(scenario.counterexample(SideBySideRow.ABSENT, length, EnumSet.allOf(Property.class)))
        .isEmpty();
  }

  private static void assertBreaks(Row design, Property property) {
    assertThat(Scenario.FAILED_SETS.counterexample(design, 3, Set.of(property))).isNotEmpty();
  }
}
