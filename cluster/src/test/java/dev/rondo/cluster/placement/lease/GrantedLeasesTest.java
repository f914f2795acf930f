package dev.rondo.cluster.placement.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.storage.version.HybridClock;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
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

  private static GrantedLeases.Request request(
      long incarnation, long number, long heard, BitSet slots) {
    return new GrantedLeases.Request(incarnation, number, heard, slots, Terms.NONE);
  }

  /** Both nodes have heard from this run of the replica. */
  @BeforeEach
  void introduce() {
    for (NodeId node : List.of(A, B)) {
      leases.request(node, request(1, 1, 0, slots()), nanos(0), null);
      leases.request(node, request(1, 2, 1, slots()), nanos(0), null);
    }
  }

  /** A request of a node that received every answer so far. */
  private GrantedLeases.Answer ask(NodeId node, long incarnation, long atMillis, int... slots) {
    return leases.request(
        node,
        request(incarnation, number(atMillis), number(atMillis) - 1, slots(slots)),
        nanos(atMillis),
        null);
  }

  @Test
  void grantsSlotToOneNodeAtATime() {
    assertThat(ask(A, 1, START, 1, 2).slots()).isEqualTo(slots(1, 2));
    assertThat(ask(B, 1, START + 1, 2, 3).slots()).isEqualTo(slots(3));
    assertThat(leases.leaseholder(2, nanos(START + 1))).isEqualTo(A);
  }

  @Test
  void grantsNothingWhilePromisesOfFormerRunMayHold() {
    assertThat(ask(A, 1, LeaseTimes.GRANTED_MILLIS - 1, 1).slots()).isEqualTo(slots());
    assertThat(ask(A, 1, LeaseTimes.GRANTED_MILLIS, 1).slots()).isEqualTo(slots(1));
  }

  @Test
  void leaseEndsWhenItIsNotRenewed() {
    ask(A, 1, START, 1);
    assertThat(ask(B, 1, START + LeaseTimes.GRANTED_MILLIS - 1, 1).slots()).isEqualTo(slots());
    assertThat(ask(B, 1, START + 2 * LeaseTimes.GRANTED_MILLIS, 1).slots()).isEqualTo(slots(1));
  }

  @Test
  void leaseholderLearnsThatAnotherNodeHadTheLeaseWhenItGetsItBack() {
    long changed = ask(A, 1, START, 1, 2).changed();
    assertThat(ask(A, 1, START + 600, 1, 2).changed()).isEqualTo(changed);

    ask(B, 1, START + 1200, 1);
    long whileRefused = ask(A, 1, START + 1300, 1, 2).changed();

    assertThat(ask(A, 1, START + 2000, 1, 2).changed()).isNotIn(changed, whileRefused);
  }

  @Test
  void formerLeaseholderLearnsOfAWriteWithoutALease() {
    long changed = ask(A, 1, START, 1).changed();
    leases.writtenWithoutLease(2, nanos(START + 1000));
    assertThat(ask(A, 1, START + 1000, 1).changed()).as("another slot").isEqualTo(changed);
    leases.writtenWithoutLease(1, nanos(START + 2000));
    assertThat(ask(A, 1, START + 2000, 1).changed()).isNotEqualTo(changed);
  }

  @Test
  void promiseIsTheLeaseholdersTermOrElseTheNumberOfTheLastRequest() {
    assertThat(leases.promisedTerm(1)).isEqualTo(SlotLeases.NO_TERM);
    Terms terms = Terms.NONE.with(number(5), slots(1));

    leases.request(
        A,
        new GrantedLeases.Request(1, number(START), number(START) - 1, slots(1, 2), terms),
        nanos(START),
        null);
    assertThat(leases.promisedTerm(1)).isEqualTo(number(5));
    assertThat(leases.promisedTerm(2)).isEqualTo(number(START));

    ask(B, 1, START + 600, 1);
    assertThat(leases.promisedTerm(1)).isEqualTo(number(START + 600));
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
        A, request(2, number(START + 1), number(START), slots(1)), nanos(START + 1), null);
    assertThat(leases.isSuperseded(1, A, number(START), () -> true)).isFalse();

    leases.request(A, request(3, number(START + 2), 0, slots(1)), nanos(START + 2), null);
    assertThat(leases.isSuperseded(1, A, number(START + 1), () -> true)).isTrue();
  }

  @Test
  void leaseOfFormerRunEnds() {
    ask(A, 1, START, 1);
    ask(A, 2, START + 1); // it has started again, and wants nothing yet
    assertThat(ask(B, 1, START + 2 * LeaseTimes.GRANTED_MILLIS, 1).slots()).isEqualTo(slots(1));
    assertThat(ask(A, 1, START + 3 * LeaseTimes.GRANTED_MILLIS, 5).slots()).isEqualTo(slots());
  }

  /**
   * Otherwise a write that the former leaseholder made could win over one of the new leaseholder.
   */
  @Test
  void nextLeaseholderNeedsHigherNumberThanAllWritesOfLastOne() {
    ask(A, 1, START, 1);
    long free = nanos(START + LeaseTimes.GRANTED_MILLIS + 10);
    long lastTime = LeaseTimes.lastTime(number(START));
    GrantedLeases.Answer tooEarly =
        leases.request(B, request(1, lastTime, lastTime - 1, slots(1)), free, null);
    assertThat(tooEarly.slots()).isEqualTo(slots());
    assertThat(tooEarly.after()).isZero(); // the clock of B will get there by itself
    GrantedLeases.Answer later =
        leases.request(B, request(1, lastTime + 1, lastTime, slots(1)), free, null);
    assertThat(later.slots()).isEqualTo(slots(1));
  }

  /** Hybrid time that is ahead of the clocks may not get there by itself. */
  @Test
  void numberAfterLeaseThatRanOutIsReportedALittleLater() {
    ask(A, 1, START, 1);
    long later = nanos(START + LeaseTimes.GRANTED_MILLIS + 100);

    GrantedLeases.Answer tooLow =
        leases.request(B, request(1, number(START) + 1, 2, slots(1)), later, null);

    assertThat(tooLow.slots()).isEqualTo(slots());
    assertThat(tooLow.after()).isEqualTo(LeaseTimes.lastTime(number(START)));
  }

  /** The clock of the former leaseholder may be ahead. */
  @Test
  void numberAfterReturnedLeaseIsReported() {
    ask(A, 1, START, 1);
    ask(A, 1, START + 100);
    GrantedLeases.Answer tooLow =
        leases.request(B, request(1, number(START + 50), 2, slots(1)), nanos(START + 101), null);
    assertThat(tooLow.slots()).isEqualTo(slots());
    assertThat(tooLow.after()).isEqualTo(number(START + 100));
  }

  @Test
  void lateWriteOfFormerLeaseholderIsRecognized() {
    long later = START + 5 * LeaseTimes.GRANTED_MILLIS;
    ask(A, 1, START, 1);
    ask(B, 1, later, 1);
    assertThat(leases.isSuperseded(1, A, number(START), () -> true)).isTrue();
    assertThat(leases.isSuperseded(1, B, number(later), () -> true)).isFalse();
    assertThat(leases.isSuperseded(2, A, number(START), () -> true)).isFalse();
  }

  @Test
  void lateWriteIsRecognizedAfterItsWriterGotTheLeaseBack() {
    long last = START + 10 * LeaseTimes.GRANTED_MILLIS;
    ask(A, 1, START, 1);
    ask(B, 1, START + 5 * LeaseTimes.GRANTED_MILLIS, 1);
    ask(A, 1, last, 1);
    assertThat(leases.isSuperseded(1, A, number(START), () -> true)).isTrue();
    assertThat(leases.isSuperseded(1, A, number(last), () -> true)).isFalse();
  }

  /** A request that was in flight for long does not show that its sender still holds the lease. */
  @Test
  void leaseIsTrustedOnlyOnceItsLeaseholderHasHeardFromThisRun() {
    NodeId old = new NodeId(3);
    assertThat(leases.isSuperseded(1, old, number(START), () -> true)).isTrue();
    assertThat(leases.isSuperseded(1, old, number(START), () -> false)).isFalse();

    assertThat(ask(old, 1, START, 1).slots()).isEqualTo(slots());
    assertThat(leases.isSuperseded(1, old, number(START), () -> true)).isTrue();

    GrantedLeases.Request fresh = request(1, number(START + 20), number(START), slots(1));
    assertThat(leases.request(old, fresh, nanos(START + 20), null).slots()).isEqualTo(slots(1));
    assertThat(leases.isSuperseded(1, old, number(START), () -> true)).isTrue();
    assertThat(leases.isSuperseded(1, old, number(START + 20), () -> true)).isFalse();
  }

  /**
   * A leaseholder whose requests arrive, but which receives no answer, must not block the others.
   */
  @Test
  void deafNodeLosesItsLeases() {
    BitSet last = slots(1);
    for (long at = START;
        at <= START + 3 * LeaseTimes.GRANTED_MILLIS;
        at += LeaseTimes.RENEWAL_MILLIS) {
      GrantedLeases.Request deaf = request(1, number(at), 0, slots(1));
      last = leases.request(A, deaf, nanos(at), null).slots();
    }
    assertThat(last).isEqualTo(slots());
    assertThat(ask(B, 1, START + 4 * LeaseTimes.GRANTED_MILLIS, 1).slots()).isEqualTo(slots(1));
  }

  @Test
  void switchingSlotsAreNotRenewedButKeepTheirTime() {
    ask(A, 1, START, 1, 2);
    GrantedLeases.Answer answer =
        leases.request(
            A,
            request(1, number(START + 100), number(START), slots(1, 2)),
            nanos(START + 100),
            slot -> slot == 1);
    assertThat(answer.slots()).isEqualTo(slots(2));
    assertThat(ask(B, 1, START + 101, 1).slots()).isEqualTo(slots());
    assertThat(ask(B, 1, START + LeaseTimes.GRANTED_MILLIS + 300, 1).slots()).isEqualTo(slots(1));
  }

  @Test
  void overtakenRequestChangesNothing() {
    ask(A, 1, START + 100, 1, 2);
    assertThat(ask(A, 1, START, 1, 3).slots()).isEqualTo(slots(1));
    assertThat(leases.leaseholder(2, nanos(START + 101))).isEqualTo(A);
  }
}
