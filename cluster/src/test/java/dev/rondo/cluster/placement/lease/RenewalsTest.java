package dev.rondo.cluster.placement.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.LeaseMessages.ForLeases;
import dev.rondo.cluster.network.transport.LeaseMessages.LeaseRenewal;
import dev.rondo.cluster.network.transport.LeaseMessages.LeaseRequest;
import dev.rondo.storage.RandomSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RenewalsTest {
  private static final NodeId SENDER = new NodeId(1);
  private static final NodeId REPLICA = new NodeId(2);

  /** A message on its way, and the full request that it stands for. */
  private record Sent(ForLeases message, LeaseRequest meant) {}

  private Renewals sender = new Renewals();
  private Renewals replica = new Renewals();

  private Sent send(long incarnation, long number, int slots, int terms, boolean isKnown) {
    LeaseRequest meant =
        new LeaseRequest(
            number,
            incarnation,
            number,
            number - 1,
            new byte[] {(byte) slots},
            new byte[] {(byte) terms});
    Renewals.Series series =
        sender.next(REPLICA, incarnation, number, meant.slots(), meant.terms());
    ForLeases message = series.request(number, number, number - 1);
    series.setKnown(isKnown);
    return new Sent(message, meant);
  }

  @Test
  void onlyAnUnchangedRequestThatTheReplicaKnowsIsShort() {
    assertThat(send(1, 1, 1, 1, true).message()).isInstanceOf(LeaseRequest.class);
    assertThat(send(1, 2, 1, 1, false).message()).isEqualTo(new LeaseRenewal(2, 1, 2, 1, 1));
    assertThat(send(1, 3, 1, 1, true).message()).isInstanceOf(LeaseRequest.class);
    assertThat(send(1, 4, 2, 1, true).message()).isInstanceOf(LeaseRequest.class);
    assertThat(send(1, 5, 2, 2, true).message()).isInstanceOf(LeaseRequest.class);
    assertThat(send(2, 6, 2, 2, true).message()).isInstanceOf(LeaseRequest.class);
    assertThat(send(2, 7, 2, 2, true).message()).isEqualTo(new LeaseRenewal(7, 2, 7, 6, 6));
  }

  @Test
  void lateRequestDoesNotInterruptRenewals() {
    LeaseRequest late = send(1, 1, 1, 1, true).meant();
    replica.received(SENDER, send(1, 2, 2, 1, true).meant());
    replica.received(SENDER, late);

    assertThat(replica.restore(SENDER, (LeaseRenewal) send(1, 3, 2, 1, true).message()))
        .isNotNull();
  }

  /**
   * Messages are lost, duplicated and reordered, both sides restart, and the sender guesses what
   * the replica knows. Its numbers even go back at a restart.
   */
  @Test
  void renewalIsRestoredExactlyOrNotAtAll() {
    Random random = new Random(RandomSeed.get());
    List<Sent> network = new ArrayList<>();
    long incarnation = 1;
    long number = 1_000_000;
    int slots = 0;
    int terms = 0;
    int restored = 0;
    for (int step = 0; step < 100_000; step++) {
      switch (random.nextInt(50)) {
        case 0 -> replica = new Renewals();
        case 1 -> {
          sender = new Renewals();
          incarnation++;
          number -= random.nextInt(10);
        }
        case 2 -> incarnation++;
        case 3 -> sender.keepOnly(Set.of());
        case 4, 5, 6 -> slots = random.nextInt(2);
        case 7, 8, 9 -> terms = random.nextInt(2);
        default -> network.add(send(incarnation, ++number, slots, terms, random.nextInt(4) > 0));
      }
      if (network.isEmpty()) {
        continue;
      }
      Sent sent = network.get(network.size() - 1 - random.nextInt(Math.min(6, network.size())));
      if (sent.message() instanceof LeaseRenewal renewal) {
        LeaseRequest request = replica.restore(SENDER, renewal);
        if (request != null) {
          assertThat(describe(request)).isEqualTo(describe(sent.meant()));
          restored++;
        }
      } else {
        replica.received(SENDER, (LeaseRequest) sent.message());
      }
    }
    assertThat(restored).isGreaterThan(10_000);
  }

  private static List<Number> describe(LeaseRequest request) {
    return List.of(
        request.id(),
        request.incarnation(),
        request.number(),
        request.heard(),
        request.slots()[0],
        request.terms()[0]);
  }
}
