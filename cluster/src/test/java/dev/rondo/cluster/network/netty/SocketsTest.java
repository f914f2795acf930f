package dev.rondo.cluster.network.netty;

import static dev.rondo.cluster.network.netty.TestNode.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.junit.jupiter.api.Test;

class SocketsTest {
  /** Two threads may close a connection at the same moment. */
  @Test
  void connectionMayBeAbortedTwice() throws InterruptedException {
    try (TestNode node = node(1).start()) {
      Channel channel =
          new Bootstrap()
              .group(node.loops)
              .channel(new Sockets(node.loops, node.context.limits()).connecting())
              .handler(new ChannelInboundHandlerAdapter())
              .connect(node.address.host(), node.address.port())
              .sync()
              .channel();
      channel
          .eventLoop()
          .submit(() -> {
            Sockets.abort(channel);
            Sockets.abort(channel);
          })
          .sync();
      assertThat(channel.isOpen()).isFalse();
    }
  }
}
