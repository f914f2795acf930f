package dev.rondo.cluster.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.version.HybridClock;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

/** What a replica promises, and when its promises end. Times are in milliseconds. */
final class GrantedLeasesTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final long START = 10_000;

  private final GrantedLeases leases = new GrantedLeases(nanos(0));

  private static long nanos(long millis) {
    return millis * 1_000_000;
  }

  /** A lease number that a node with a correct clock uses at this time. */
  private static long number(long millis) {
    return HybridClock.plusMillis(0, millis);
  }

  private static BitSet slots(int... slots) {
    BitSet set = new BitSet();
    for (int slot : slots) {
      set.set(slot);
    }
    return set;
  }

  /** A request of a node that received every answer so far. */
  private GrantedLeases.Answer ask(NodeId node, long incarnation, long atMillis, int... slots) {
    return leases.request(
        node,
        new GrantedLeases.Request(
            incarnation, number(atMillis), number(atMillis) - 1, slots(slots)),
        nanos(atMillis),
        null);
  }

  @Test
  void grantsSlotToOneNodeAtATime() {
    assertThat(ask(A, 1, START, 1, 2).slots()).isEqualTo(slots(1, 2));
    assertThat(ask(B, 1, START + 1, 2, 3).slots()).isEqualTo(slots(3));
    assertThat(leases.holder(2, nanos(START + 1))).isEqualTo(A);
  }

  @Test
  void grantsNothingWhilePromisesOfFormerRunMayHold() {
    assertThat(ask(A, 1, Terms.GRANTED_MILLIS - 1, 1).slots()).isEqualTo(slots());
    assertThat(ask(A, 1, Terms.GRANTED_MILLIS, 1).slots()).isEqualTo(slots(1));
  }

  @Test
  void leaseEndsWhenItIsNotRenewed() {
    ask(A, 1, START, 1);
    assertThat(ask(B, 1, START + Terms.GRANTED_MILLIS - 1, 1).slots()).isEqualTo(slots());
    assertThat(ask(B, 1, START + 2 * Terms.GRANTED_MILLIS, 1).slots()).isEqualTo(slots(1));
  }

  @Test
  void holderLearnsThatAVersionOfAnotherNodeWasReadAfterItsLeaseRanOut() {
    long changed = ask(A, 1, START, 1).changed();

    leases.shown(1, A::equals, nanos(START + 600));
    assertThat(ask(A, 1, START + 600, 1).changed()).isEqualTo(changed);

    leases.shown(1, B::equals, nanos(START + 1200));
    assertThat(ask(A, 1, START + 1200, 1).changed()).isNotEqualTo(changed);
  }

  @Test
  void renewedLeaseGoesOn() {
    ask(A, 1, START, 1);
    ask(A, 1, START + 400, 1);
    assertThat(ask(B, 1, START + 800, 1).slots()).isEqualTo(slots());
  }

  @Test
  void leaseThatIsNotNamedAnyMoreIsReturned() {
    ask(A, 1, START, 1, 2);
    ask(A, 1, START + 1, 2);
    assertThat(ask(B, 1, START + 2, 1, 2).slots()).isEqualTo(slots(1));
  }

  @Test
  void refutedSuspicionEndsNoLeaseButARestartDoes() {
    ask(A, 1, START, 1);

    leases.request(
        A,
        new GrantedLeases.Request(2, number(START + 1), number(START), slots(1)),
        nanos(START + 1),
        null);
    assertThat(leases.isSuperseded(1, A, number(START), () -> nanos(START + 1))).isFalse();

    leases.request(
        A, new GrantedLeases.Request(3, number(START + 2), 0, slots(1)), nanos(START + 2), null);
    assertThat(leases.isSuperseded(1, A, number(START + 1), () -> nanos(START + 2))).isTrue();
  }

  @Test
  void leaseOfFormerRunEnds() {
    ask(A, 1, START, 1);
    ask(A, 2, START + 1); // it has started again, and wants nothing yet
    assertThat(ask(B, 1, START + 2 * Terms.GRANTED_MILLIS, 1).slots()).isEqualTo(slots(1));
    assertThat(ask(A, 1, START + 3 * Terms.GRANTED_MILLIS, 5).slots()).isEqualTo(slots());
  }

  /** Otherwise a write that the former holder made could win over one of the new holder. */
  @Test
  void nextHolderNeedsHigherNumberThanAllWritesOfLastOne() {
    ask(A, 1, START, 1);
    long free = nanos(START + 10 * Terms.GRANTED_MILLIS);
    long lastTime = Terms.lastTime(number(START));
    GrantedLeases.Answer tooEarly =
        leases.request(
            B, new GrantedLeases.Request(1, lastTime, lastTime - 1, slots(1)), free, null);
    assertThat(tooEarly.slots()).isEqualTo(slots());
    assertThat(tooEarly.after()).isZero(); // the clock of B will get there by itself
    GrantedLeases.Answer later =
        leases.request(
            B, new GrantedLeases.Request(1, lastTime + 1, lastTime, slots(1)), free, null);
    assertThat(later.slots()).isEqualTo(slots(1));
  }

  /** The clock of the former holder may be ahead. */
  @Test
  void numberAfterReturnedLeaseIsReported() {
    ask(A, 1, START, 1);
    ask(A, 1, START + 100);
    GrantedLeases.Answer tooLow =
        leases.request(
            B,
            new GrantedLeases.Request(1, number(START + 50), 0, slots(1)),
            nanos(START + 101),
            null);
    assertThat(tooLow.slots()).isEqualTo(slots());
    assertThat(tooLow.after()).isEqualTo(number(START + 100));
  }

  @Test
  void lateWriteOfFormerHolderIsRecognized() {
    long later = START + 5 * Terms.GRANTED_MILLIS;
    ask(A, 1, START, 1);
    ask(B, 1, later, 1);
    assertThat(leases.isSuperseded(1, A, number(START), () -> nanos(later))).isTrue();
    assertThat(leases.isSuperseded(1, B, number(later), () -> nanos(later))).isFalse();
    assertThat(leases.isSuperseded(2, A, number(START), () -> nanos(later))).isFalse();
  }

  @Test
  void lateWriteIsRecognizedAfterItsWriterGotTheLeaseBack() {
    long last = START + 10 * Terms.GRANTED_MILLIS;
    ask(A, 1, START, 1);
    ask(B, 1, START + 5 * Terms.GRANTED_MILLIS, 1);
    ask(A, 1, last, 1);
    assertThat(leases.isSuperseded(1, A, number(START), () -> nanos(last))).isTrue();
    assertThat(leases.isSuperseded(1, A, number(last), () -> nanos(last))).isFalse();
  }

  @Test
  void leaseFromBeforeTheStartIsNotTrusted() {
    assertThat(leases.isSuperseded(1, A, number(START), () -> nanos(1))).isTrue();
    ask(A, 1, START, 1);
    assertThat(leases.isSuperseded(1, A, number(START - 1), () -> nanos(START))).isTrue();
    assertThat(leases.isSuperseded(1, A, number(START), () -> nanos(START))).isFalse();
  }

  /** A holder whose requests arrive, but which receives no answer, must not block the others. */
  @Test
  void deafNodeLosesItsLeases() {
    BitSet last = slots(1);
    for (long at = START; at <= START + 3 * Terms.GRANTED_MILLIS; at += Terms.RENEWAL_MILLIS) {
      GrantedLeases.Request deaf = new GrantedLeases.Request(1, number(at), 0, slots(1));
      last = leases.request(A, deaf, nanos(at), null).slots();
    }
    assertThat(last).isEqualTo(slots());
    assertThat(ask(B, 1, START + 4 * Terms.GRANTED_MILLIS, 1).slots()).isEqualTo(slots(1));
  }

  @Test
  void switchingSlotsAreNotRenewedButKeepTheirTime() {
    ask(A, 1, START, 1, 2);
    GrantedLeases.Answer answer =
        leases.request(
            A,
            new GrantedLeases.Request(1, number(START + 100), number(START), slots(1, 2)),
            nanos(START + 100),
            slot -> slot == 1);
    assertThat(answer.slots()).isEqualTo(slots(2));
    assertThat(ask(B, 1, START + 101, 1).slots()).isEqualTo(slots());
    assertThat(ask(B, 1, START + Terms.GRANTED_MILLIS + 300, 1).slots()).isEqualTo(slots(1));
  }

  @Test
  void overtakenRequestChangesNothing() {
    ask(A, 1, START + 100, 1, 2);
    assertThat(ask(A, 1, START, 1, 3).slots()).isEqualTo(slots(1));
    assertThat(leases.holder(2, nanos(START + 101))).isEqualTo(A);
  }
}
