package dev.rondo.cluster.request.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.Message;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefusalsTest {

  private static final NodeId NODE = new NodeId(2);

  @Test
  void movedSlotNamesItsCoordinator() {
    ForwardMessages.ForwardReply reply = Refusals.encode(1, new MovedException(new NodeId(7)));
    assertThat(reply.status()).isEqualTo(Message.Status.NOT_MINE);
    assertThat(HexFormat.of().formatHex(reply.reply())).isEqualTo("0000000000000007");
    assertThat(Refusals.decode(NODE, reply))
        .isInstanceOfSatisfying(
            MovedException.class,
            moved -> assertThat(moved.coordinator()).isEqualTo(new NodeId(7)));
  }

  @Test
  void kindsSurviveTheWire() {
    for (ClusterException sent :
        List.of(
            ClusterException.unavailable("a"),
            ClusterException.overloaded("b"),
            ClusterException.timeout("c"),
            new TooLongException())) {
      ClusterException received = Refusals.decode(NODE, Refusals.encode(1, sent));
      assertThat(received).hasSameClassAs(sent).hasMessage(sent.getMessage());
      assertThat(received.kind()).isEqualTo(sent.kind());
    }
    assertThat(Refusals.decode(NODE, Refusals.encode(1, new IllegalStateException())).kind())
        .isEqualTo(ClusterException.Kind.TIMEOUT);
  }
}
