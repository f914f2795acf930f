package dev.rondo.storage.version;

import static dev.rondo.storage.version.RowVersion.EMPTY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.version.VectorClock.Order;
import org.junit.jupiter.api.Test;

/** The reserved actors in vector clocks. Their bits and the variant's hash are stored in rows. */
class BallotsTest {
  private static final long A = 0xA;
  private static final long B = 0xB;
  private static final long LEASE = LeaseActors.ofCluster(1);
  private static final RowVersion FIRST = EMPTY.advance(LEASE, 10);
  private static final RowVersion WEAK = FIRST.advance(A, 15);

  private static final WriteIntent INTENT = WriteIntent.of(19, A, 7);

  @Test
  void reservedActorsHaveFixedBits() {
    assertThat(LEASE).isEqualTo(0x7FFF_FFFC_0000_0008L);
    assertThat(LeaseActors.ofCluster(-1)).isEqualTo(0x7FFF_FFFF_FFFF_FFF8L);
    assertThat(FIRST.writtenBack(LEASE, 20).counters().actor(1)).isEqualTo(0x7FFF_FFFC_0000_0009L);
    assertThat(FIRST.asVariant(1).counters().actor(0)).isEqualTo(0x7FFF_FFFC_0000_0003L);
  }

  @Test
  void ballotCoversLowerBallotsOfItsNameOnly() {
    RowVersion later = FIRST.advance(LEASE, 30);

    assertThat(later.compare(FIRST.advance(LEASE, 20))).isEqualTo(Order.AFTER);
    assertThat(later.compare(WEAK)).isEqualTo(Order.CONCURRENT);
    assertThat(later.compare(EMPTY.advance(LeaseActors.ofCluster(2), 5)))
        .isEqualTo(Order.CONCURRENT);
  }

  @Test
  void writeBackNotesLastChange() {
    RowVersion twice = FIRST.writtenBack(LEASE, 20).writtenBack(LEASE, 30);

    assertThat(twice).hasToString("D([7ffffffc00000008,30],[7ffffffc00000009,11])");
    assertThat(twice.changes()).isEqualTo(FIRST.clock());
    assertThat(twice.lastChange()).isEqualTo(10);
    assertThat(twice.latest()).isEqualTo(30);
    assertThat(twice.advance(LEASE, 40)).isEqualTo(EMPTY.advance(LEASE, 40));
    assertThat(twice.advance(A, 40).changes()).isEqualTo(FIRST.advance(A, 40).clock());
  }

  @Test
  void writeBackOfWeakWritesHasNoLeasedChange() {
    RowVersion weak = EMPTY.advance(A, 5);

    assertThat(weak.writtenBack(LEASE, 20).changes()).isEqualTo(weak.clock());
  }

  @Test
  void notesAreNotComparedAndFollowTheirBallot() {
    RowVersion noted =
        FIRST
            .advance(LEASE, 12)
            .withIntent(LEASE, 20, INTENT, region -> region == LeaseActors.regionOf(LEASE));
    RowVersion higher = FIRST.advance(LEASE, 30);

    assertThat(higher.compare(noted)).isEqualTo(Order.AFTER);
    assertThat(noted.advance(A, 25).merge(higher).changes())
        .isEqualTo(higher.advance(A, 25).clock());
    assertThat(noted.merge(WEAK).lastChange()).isEqualTo(15);
  }

  @Test
  void intentHasFixedActorsAndChangesNothing() {
    RowVersion withIntent =
        FIRST.withIntent(LEASE, 20, INTENT, region -> region == LeaseActors.regionOf(LEASE));

    assertThat(withIntent)
        .hasToString(
            "D([7ffffffc00000008,20],[7ffffffc00000009,11],[7ffffffc0000000d,19],"
                + "[7ffffffc0000000e,4611686018427551751])");
    assertThat(withIntent.intent())
        .isEqualTo(INTENT)
        .extracting(WriteIntent::recordSlot)
        .isEqualTo(7);
    assertThat(withIntent.changes()).isEqualTo(FIRST.clock());
    assertThat(withIntent.ballot(LEASE)).isEqualTo(20);
  }

  @Test
  void intentOutlastsWriteBacksAndWeakWritesAndEndsWithALeasedOne() {
    RowVersion withIntent =
        FIRST.withIntent(LEASE, 20, INTENT, region -> region == LeaseActors.regionOf(LEASE));

    assertThat(withIntent.writtenBack(LEASE, 30).intent()).isEqualTo(INTENT);
    assertThat(withIntent.advance(A, 30).intent()).isEqualTo(INTENT);
    assertThat(withIntent.merge(WEAK).intent()).isEqualTo(INTENT);
    assertThat(withIntent.advance(LEASE, 30).intent()).isNull();
    assertThat(
            withIntent.withIntent(LEASE, 30, null, region -> region == LeaseActors.regionOf(LEASE)))
        .isEqualTo(FIRST.writtenBack(LEASE, 30));
    assertThat(withIntent.advance(A, 25).merge(withIntent.advance(LEASE, 30)).intent()).isNull();
  }

  @Test
  void noteOfADeletionInFormat8EndsWithTheNextWrite() {
    RowVersion deleted =
        Format10Notes.versionOf(VectorClock.of(LEASE, 10, new long[] {LEASE | 2, 10}));

    assertThat(deleted.latest()).isEqualTo(10);
    assertThat(deleted.writtenBack(LEASE, 20).changes()).isEqualTo(deleted.changes());
    assertThat(deleted.advance(LEASE, 20)).isEqualTo(FIRST.advance(LEASE, 20));
  }

  @Test
  void mergeAcrossBallotsIsVariantUntilNextWrite() {
    RowVersion higher = FIRST.advance(LEASE, 30);
    RowVersion variant = WEAK.merge(higher);

    assertThat(variant).isEqualTo(higher.merge(WEAK));
    assertThat(variant.variant()).isEqualTo(2763851615399145651L);
    assertThat(variant.latest()).isEqualTo(30);
    assertThat(variant.advance(B, 40)).hasToString("D([a,15],[b,40],[7ffffffc00000008,30])");
    assertThat(WEAK.merge(FIRST.advance(B, 16)))
        .hasToString("D([a,15],[b,16],[7ffffffc00000008,10])");
  }

  @Test
  void variantWithHigherHashWins() {
    RowVersion higher = FIRST.advance(LEASE, 30);
    RowVersion one = WEAK.merge(higher);
    RowVersion other = WEAK.merge(FIRST.advance(LEASE, 20)).merge(higher);
    boolean isHigher = one.variant() > other.variant();

    assertThat(one.changes()).isEqualTo(other.changes());
    assertThat(one.compare(other)).isEqualTo(isHigher ? Order.AFTER : Order.BEFORE);
    assertThat(one.merge(other)).isEqualTo(other.merge(one)).isEqualTo(isHigher ? one : other);
  }

  @Test
  void isMadeByItsLatestWriteUnlessVariant() {
    assertThat(FIRST.ballot(LEASE)).isEqualTo(10);
    assertThat(WEAK.ballot(LEASE)).isZero();
    assertThat(WEAK.ballot(A)).isEqualTo(15);
    assertThat(WEAK.writtenBack(LEASE, 30).ballot(LEASE)).isEqualTo(30);
    assertThat(WEAK.merge(FIRST.advance(LEASE, 30)).ballot(LEASE)).isZero();
  }

  @Test
  void continuesOnlyUnderTheSameBallot() {
    assertThat(WEAK.continues(FIRST)).isTrue();
    assertThat(FIRST.advance(LEASE, 30).continues(FIRST)).isFalse();
  }

  @Test
  void floorHidesNodesButNoBallotOrNote() {
    long transactions = 0x7FFF_FFFC_52C1_7E54L; // as in on-disk format 8
    RowVersion pruned = WEAK.advance(transactions, 16).writtenBack(LEASE, 20).withFloor(25);

    assertThat(pruned).hasToString("D([0,25],[7ffffffc00000008,20],[7ffffffc00000009,11])");
    assertThat(pruned.clock().counterOf(transactions)).isEqualTo(25);
    assertThat(pruned.compare(FIRST.advance(LEASE, 22))).isEqualTo(Order.CONCURRENT);
    assertThat(EMPTY.withFloor(25).clock().counterOf(LEASE)).isZero();
  }
}
