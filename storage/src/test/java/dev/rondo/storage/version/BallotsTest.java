package dev.rondo.storage.version;

import static dev.rondo.storage.version.VectorClock.EMPTY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.version.VectorClock.Order;
import org.junit.jupiter.api.Test;

/** The reserved actors in vector clocks. Their bits and the variant's hash are stored in rows. */
class BallotsTest {
  private static final long A = 0xA;
  private static final long B = 0xB;
  private static final long LEASE = ReservedActors.lease(1);
  private static final VectorClock FIRST = EMPTY.advance(LEASE, 10);
  private static final VectorClock WEAK = FIRST.advance(A, 15);

  private static final WriteIntent INTENT = WriteIntent.of(19, A, 7);

  @Test
  void reservedActorsHaveFixedBits() {
    assertThat(LEASE).isEqualTo(0x7FFF_FFFC_0000_0008L);
    assertThat(ReservedActors.lease(-1)).isEqualTo(0x7FFF_FFFF_FFFF_FFF8L);
    assertThat(ReservedActors.lastChangeOf(LEASE)).isEqualTo(0x7FFF_FFFC_0000_0009L);
    assertThat(ReservedActors.VARIANT).isEqualTo(0x7FFF_FFFC_0000_0003L);
  }

  @Test
  void ballotCoversLowerBallotsOfItsNameOnly() {
    VectorClock later = FIRST.advance(LEASE, 30);

    assertThat(later.compare(FIRST.advance(LEASE, 20))).isEqualTo(Order.AFTER);
    assertThat(later.compare(WEAK)).isEqualTo(Order.CONCURRENT);
    assertThat(later.compare(EMPTY.advance(ReservedActors.lease(2), 5)))
        .isEqualTo(Order.CONCURRENT);
  }

  @Test
  void writeBackNotesLastChange() {
    VectorClock twice = FIRST.version().writtenBack(LEASE, 20).version().writtenBack(LEASE, 30);

    assertThat(twice).hasToString("D([7ffffffc00000008,30],[7ffffffc00000009,11])");
    assertThat(twice.changes()).isEqualTo(FIRST);
    assertThat(twice.version().lastChange()).isEqualTo(10);
    assertThat(twice.latest()).isEqualTo(30);
    assertThat(twice.advance(LEASE, 40)).isEqualTo(EMPTY.advance(LEASE, 40));
    assertThat(twice.advance(A, 40).changes()).isEqualTo(FIRST.advance(A, 40));
  }

  @Test
  void writeBackOfWeakWritesHasNoLeasedChange() {
    VectorClock weak = EMPTY.advance(A, 5);

    assertThat(weak.version().writtenBack(LEASE, 20).changes()).isEqualTo(weak);
  }

  @Test
  void notesAreNotComparedAndFollowTheirBallot() {
    VectorClock noted = FIRST.advance(LEASE, 12).version().withIntent(LEASE, 20, INTENT);
    VectorClock higher = FIRST.advance(LEASE, 30);

    assertThat(higher.compare(noted)).isEqualTo(Order.AFTER);
    assertThat(noted.advance(A, 25).merge(higher).changes()).isEqualTo(higher.advance(A, 25));
    assertThat(noted.merge(WEAK).version().lastChange()).isEqualTo(15);
  }

  @Test
  void intentHasFixedActorsAndChangesNothing() {
    VectorClock withIntent = FIRST.version().withIntent(LEASE, 20, INTENT);

    assertThat(withIntent)
        .hasToString(
            "D([7ffffffc00000008,20],[7ffffffc00000009,11],[7ffffffc0000000d,19],"
                + "[7ffffffc0000000e,4611686018427551751])");
    assertThat(withIntent.version().intent())
        .isEqualTo(INTENT)
        .extracting(WriteIntent::recordSlot)
        .isEqualTo(7);
    assertThat(withIntent.changes()).isEqualTo(FIRST);
    assertThat(withIntent.madeBy(LEASE)).isEqualTo(20);
  }

  @Test
  void intentOutlastsWriteBacksAndWeakWritesAndEndsWithALeasedOne() {
    VectorClock withIntent = FIRST.version().withIntent(LEASE, 20, INTENT);

    assertThat(withIntent.version().writtenBack(LEASE, 30).version().intent()).isEqualTo(INTENT);
    assertThat(withIntent.advance(A, 30).version().intent()).isEqualTo(INTENT);
    assertThat(withIntent.merge(WEAK).version().intent()).isEqualTo(INTENT);
    assertThat(withIntent.advance(LEASE, 30).version().intent()).isNull();
    assertThat(withIntent.version().withIntent(LEASE, 30, null))
        .isEqualTo(FIRST.version().writtenBack(LEASE, 30));
    assertThat(withIntent.advance(A, 25).merge(withIntent.advance(LEASE, 30)).version().intent())
        .isNull();
  }

  @Test
  void noteOfADeletionInFormat8EndsWithTheNextWrite() {
    VectorClock deleted = VectorClock.of(LEASE, 10, new long[] {LEASE | 2, 10});

    assertThat(deleted.latest()).isEqualTo(10);
    assertThat(deleted.version().writtenBack(LEASE, 20).changes()).isEqualTo(deleted.changes());
    assertThat(deleted.advance(LEASE, 20)).isEqualTo(FIRST.advance(LEASE, 20));
  }

  @Test
  void mergeAcrossBallotsIsVariantUntilNextWrite() {
    VectorClock higher = FIRST.advance(LEASE, 30);
    VectorClock variant = WEAK.merge(higher);

    assertThat(variant).isEqualTo(higher.merge(WEAK));
    assertThat(variant.counterOf(ReservedActors.VARIANT)).isEqualTo(2763851615399145651L);
    assertThat(variant.latest()).isEqualTo(30);
    assertThat(variant.advance(B, 40)).hasToString("D([a,15],[b,40],[7ffffffc00000008,30])");
    assertThat(WEAK.merge(FIRST.advance(B, 16)))
        .hasToString("D([a,15],[b,16],[7ffffffc00000008,10])");
  }

  @Test
  void variantWithHigherHashWins() {
    VectorClock higher = FIRST.advance(LEASE, 30);
    VectorClock one = WEAK.merge(higher);
    VectorClock other = WEAK.merge(FIRST.advance(LEASE, 20)).merge(higher);
    boolean isHigher =
        one.counterOf(ReservedActors.VARIANT) > other.counterOf(ReservedActors.VARIANT);

    assertThat(one.changes()).isEqualTo(other.changes());
    assertThat(one.compare(other)).isEqualTo(isHigher ? Order.AFTER : Order.BEFORE);
    assertThat(one.merge(other)).isEqualTo(other.merge(one)).isEqualTo(isHigher ? one : other);
  }

  @Test
  void isMadeByItsLatestWriteUnlessVariant() {
    assertThat(FIRST.madeBy(LEASE)).isEqualTo(10);
    assertThat(WEAK.madeBy(LEASE)).isZero();
    assertThat(WEAK.madeBy(A)).isEqualTo(15);
    assertThat(WEAK.version().writtenBack(LEASE, 30).madeBy(LEASE)).isEqualTo(30);
    assertThat(WEAK.merge(FIRST.advance(LEASE, 30)).madeBy(LEASE)).isZero();
  }

  @Test
  void continuesOnlyUnderTheSameBallot() {
    assertThat(WEAK.continues(FIRST)).isTrue();
    assertThat(FIRST.advance(LEASE, 30).continues(FIRST)).isFalse();
  }

  @Test
  void floorHidesNodesButNoBallotOrNote() {
    long transactions = 0x7FFF_FFFC_52C1_7E54L; // as in on-disk format 8
    VectorClock pruned =
        WEAK.advance(transactions, 16).version().writtenBack(LEASE, 20).withFloor(25);

    assertThat(pruned).hasToString("D([0,25],[7ffffffc00000008,20],[7ffffffc00000009,11])");
    assertThat(pruned.counterOf(transactions)).isEqualTo(25);
    assertThat(pruned.compare(FIRST.advance(LEASE, 22))).isEqualTo(Order.CONCURRENT);
    assertThat(EMPTY.withFloor(25).counterOf(LEASE)).isZero();
  }
}
