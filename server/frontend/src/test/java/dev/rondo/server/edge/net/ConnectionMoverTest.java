package dev.rondo.server.edge.net;

import static dev.rondo.server.edge.net.NetFixture.bulk;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.network.netty.LoopAffinity;
import dev.rondo.cluster.network.netty.LoopBalancer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.local.LocalIoHandler;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What a client waits for before it leaves its event loop. {@code EventLoopsTest} has whole moves.
 */
final class ConnectionMoverTest {
  private final NetFixture net = new NetFixture();
  private final EventLoopGroup otherLoops =
      new MultiThreadIoEventLoopGroup(2, LocalIoHandler.newFactory());

  @BeforeEach
  void useOneOtherLoop() {
    net.pipelineOrder = PipelineOrder.Mode.SLOT;
    LoopBalancer balancer = new LoopBalancer(otherLoops);
    for (int i = 0; i < 100; i++) {
      balancer.sample(new double[2], 1);
    }
    net.balancer = balancer;
  }

  @AfterEach
  void close() {
    net.close();
    otherLoops.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
  }

  /** A client whose next replies begin a move. */
  private NetFixture.Client dueToMove(EmbeddedChannel channel) {
    NetFixture.Client client = net.connect(channel);
    for (int i = 0; i < LoopAffinity.USES_PER_MOVE; i++) {
      client.send("PUBLISH");
      net.endIteration();
    }
    return client;
  }

  @Test
  void noRequestStartsWhileOpenRequestsAreAwaited() {
    NetFixture.Client client = dueToMove(new EmbeddedChannel());
    client.send("LATER a");
    client.send("LATER b");
    net.answerNext();
    net.endIteration();

    client.send("LATER c");
    assertThat(net.unanswered).hasSize(1);

    net.answerNext();
    net.endIteration();
    assertThat(client.received()).endsWith(bulk("a") + bulk("b"));
  }

  @Test
  void pushedMessagesDoNotKeepRequestsFromStarting() {
    NetFixture.Client client = dueToMove(new EmbeddedChannel());
    client.send("LATER a");
    client.send("LATER b");
    net.answerNext();
    net.endIteration();
    client.send("LATER c");

    client.connection.push(out -> out.bulk("news"));
    client.channel.runPendingTasks();
    net.endIteration();

    assertThat(net.unanswered).hasSize(2);
  }

  @Test
  void clientThatDoesNotReadStaysAndIsServed() {
    NetFixture.Client client = dueToMove(new SlowSocket(4096));
    client.send("BIG 10000");
    net.endIteration();

    client.send("LATER b");
    assertThat(net.unanswered).hasSize(1);
  }
}
