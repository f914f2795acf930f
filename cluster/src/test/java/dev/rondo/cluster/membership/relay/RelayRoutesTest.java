package dev.rondo.cluster.membership.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.membership.gossip.Views;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ClockMessages;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Contact;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.Transport;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.request.quorum.RequestSettings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RelayRoutesTest implements Transport {
  private final MembershipView view = Views.allLive(3);
  private final Member cutOff = view.members().get(1);
  private final RelayingTransport paths = new RelayingTransport(view.self().id(), this, () -> 0);
  private final Requests requests =
      new Requests(paths, () -> 0, RequestSettings.DEFAULT.inFlight(), () -> {});
  private final List<String> failed = new ArrayList<>();
  private boolean isReset;

  @Test
  void relayingFailsOnlyTheRequestsOnTheDeadLink() {
    RelayRoutes relayRoutes =
        new RelayRoutes(view.self().id(), paths, requests, new Timers(() -> 0, () -> {}));
    relayRoutes.tick(view);
    request("direct");
    for (int tick = 0; tick < 10 && !isReset; tick++) {
      relayRoutes.tick(view);
    }
    assertThat(isReset).isTrue();
    assertThat(failed).containsExactly("direct");
  }

  private void request(String name) {
    requests.send(
        cutOff.id(),
        cutOff.busAddress(),
        ConnectionClass.DATA,
        Long.MAX_VALUE,
        ClockMessages.Clock::new,
        new ReplyCallback<>(Message.Reply.class, _ -> {}, () -> failed.add(name)));
  }

  /** Answers the probes that go through the third node. */
  @Override
  public boolean send(
      NodeAddress to,
      @Nullable NodeId addressee,
      ConnectionClass connectionClass,
      Message message) {
    if (connectionClass == ConnectionClass.GOSSIP && !to.equals(cutOff.busAddress())) {
      requests.replied(
          cutOff.id(),
          new WriteMessages.WriteReply(((Message.Request) message).id(), Message.Status.OK));
    }
    return true;
  }

  /** An event loop sends a request while the dead connections are being closed. */
  @Override
  public void reset(NodeAddress node) {
    isReset = true;
    request("relayed");
  }

  @Override
  public @Nullable Contact contact(NodeAddress address) {
    return null;
  }

  @Override
  public void forget(NodeAddress node) {}
}
