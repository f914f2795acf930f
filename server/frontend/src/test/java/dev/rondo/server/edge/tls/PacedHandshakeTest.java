package dev.rondo.server.edge.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PacedHandshakeTest {
  private final Queue<Runnable> signer = new ArrayDeque<>();
  private final HandshakeQueue queue = new HandshakeQueue(Runnable::run, signer::add);

  /** What has reached the TLS handlers. */
  private final List<String> passed = new ArrayList<>();

  private EmbeddedChannel connect() {
    return new EmbeddedChannel(
        new PacedHandshake(queue),
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext ctx, Object message) {
            passed.add(((ByteBuf) message).toString(StandardCharsets.US_ASCII));
          }

          @Override
          public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            passed.add("end");
          }
        });
  }

  private static ByteBuf send(EmbeddedChannel client, String text) {
    ByteBuf bytes = Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.US_ASCII));
    client.writeInbound(bytes);
    return bytes;
  }

  private List<String> turn() {
    passed.clear();
    signer.remove().run();
    return passed;
  }

  @Test
  void aStormPassesInSmallTurnsWithBegunHandshakesFirst() {
    List<EmbeddedChannel> clients = Stream.generate(this::connect).limit(10_000).toList();
    clients.forEach(client -> send(client, "hello"));
    assertThat(passed).isEmpty();
    assertThat(signer).hasSize(1);

    int steps = turn().size();
    send(clients.getFirst(), "finished");
    steps += turn().size();
    assertThat(passed).startsWith("finished").hasSize(HandshakeQueue.STEPS_PER_TURN);

    while (!signer.isEmpty()) {
      steps += turn().size();
    }
    assertThat(steps).isEqualTo(10_001);
  }

  @Test
  void aClientThatGaveUpCostsNoHandshake() {
    EmbeddedChannel client = connect();
    ByteBuf hello = send(client, "hello");
    client.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    client.runPendingTasks();

    assertThat(turn()).isEmpty();
    assertThat(client.isOpen()).isFalse();
    assertThat(hello.refCnt()).isZero();
  }

  @Test
  void theEndOfInputFollowsTheLastBytesInALaterTurn() {
    EmbeddedChannel client = connect();
    send(client, "hello");
    assertThat(turn()).containsExactly("hello");
    send(client, "finished");
    client.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);

    assertThat(turn()).containsExactly("finished");
    assertThat(turn()).containsExactly("end");
  }

  @Test
  void requestsAfterTheHandshakeDoNotWaitAndKeepTheirOrder() {
    EmbeddedChannel client = connect();
    send(client, "first");
    client.pipeline().get(PacedHandshake.class).succeeded();
    send(client, "second");

    assertThat(passed).containsExactly("first", "second");
    assertThat(client.pipeline().get(PacedHandshake.class)).isNull();
    assertThat(turn()).isEmpty();
  }

  @Test
  void heldBytesAreBounded() {
    send(connect(), "x".repeat(PacedHandshake.MAX_HELD_BYTES + 1));
    assertThat(passed).hasSize(1);
  }
}
