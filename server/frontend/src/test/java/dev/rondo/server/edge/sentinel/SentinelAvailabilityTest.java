package dev.rondo.server.edge.sentinel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.server.audit.AuditLog;
import java.util.List;
import org.junit.jupiter.api.Test;

class SentinelAvailabilityTest implements Candidacy, SentinelAvailability.Ports {
  private static final int PORT = 26_379;

  private Masters masters = Nodes.masters(1, 2, 3);
  private Fitness fitness = Fitness.CUT_OFF;
  private boolean isPortFree = true;
  private boolean isOpen;
  private boolean isFull;
  private int offered;
  private int notifications;
  private int disconnections;

  private final SentinelAvailability availability =
      new SentinelAvailability(
          new Sentinel(
              new NodeId(1), AuditLog.NONE, List.of("m"), () -> "", () -> "8.4.0", masters),
          this,
          this,
          PORT);

  private void spend(int ticks, Fitness as) {
    fitness = as;
    for (int i = 0; i < ticks; i++) {
      availability.tick();
    }
  }

  @Test
  void aStartingNodeKeepsItsPortClosedAndItsClientsConnected() {
    spend(1000, Fitness.CUT_OFF);

    assertThat(isOpen).isFalse();
    assertThat(disconnections).isZero();
  }

  @Test
  void aNodeIsOfferedWhileItHasBeenReadyForSomeTime() {
    spend(SentinelAvailability.STABLE_TICKS - 1, Fitness.READY);
    assertThat(isOpen).isTrue();
    assertThat(offered).isZero();

    spend(1, Fitness.READY);
    assertThat(offered).isEqualTo(PORT);

    spend(1, Fitness.SERVING);
    spend(SentinelAvailability.STABLE_TICKS - 1, Fitness.READY);
    assertThat(offered).isZero();
  }

  @Test
  void aFullNodeIsNotOfferedUntilItHasHadRoomForSomeTime() {
    isFull = true;
    spend(1000, Fitness.READY);
    assertThat(isOpen).isTrue();
    assertThat(List.of(offered, disconnections)).containsOnly(0);
    isFull = false;
    spend(SentinelAvailability.FULL_TICKS - 1, Fitness.READY);
    assertThat(offered).isZero();
    spend(1, Fitness.READY);
    assertThat(offered).isEqualTo(PORT);
  }

  @Test
  void aPortThatIsTakenIsNotOffered() {
    isPortFree = false;
    spend(1000, Fitness.READY);

    assertThat(offered).isZero();
  }

  @Test
  void aNodeThatIsCutOffPublishesNothingAndDisconnectsClientsForSomeTime() {
    spend(SentinelAvailability.STABLE_TICKS, Fitness.READY);
    masters = Nodes.masters(1);

    spend(SentinelAvailability.DISCONNECT_TICKS - 1, Fitness.CUT_OFF);
    assertThat(isOpen).isFalse();
    assertThat(List.of(offered, notifications, disconnections)).containsOnly(0);

    spend(1000, Fitness.CUT_OFF);
    assertThat(disconnections)
        .isEqualTo(
            SentinelAvailability.LAST_DISCONNECT_TICK / SentinelAvailability.DISCONNECT_TICKS);
  }

  @Test
  void subscribersAreNotifiedOnceOfEachChange() {
    spend(5, Fitness.READY);
    masters = Nodes.masters(1, 2);
    spend(5, Fitness.SERVING);

    assertThat(notifications).isEqualTo(1);
  }

  @Override
  public Fitness fitness() {
    return fitness;
  }

  @Override
  public Masters masters() {
    return masters;
  }

  @Override
  public void offer(int sentinelPort) {
    offered = sentinelPort;
  }

  @Override
  public boolean open() {
    isOpen = isPortFree;
    return isOpen;
  }

  @Override
  public void close() {
    isOpen = false;
  }

  @Override
  public void notifySubscribers() {
    notifications++;
  }

  @Override
  public void disconnectClients() {
    disconnections++;
  }

  @Override
  public boolean hasClients() {
    return false;
  }

  @Override
  public boolean isFull() {
    return isFull;
  }
}
