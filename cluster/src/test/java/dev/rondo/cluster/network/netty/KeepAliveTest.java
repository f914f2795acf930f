package dev.rondo.cluster.network.netty;

import static dev.rondo.cluster.network.netty.TestNode.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options of the socket, with epoll and without. */
final class KeepAliveTest {
  @ParameterizedTest
  @CsvSource({"true, 300, 100", "true, 1, 1", "false, 300, 100"})
  void threeProbesWithinTheTimeOfSilence(boolean epoll, int seconds, int interval)
      throws InterruptedException {
    try (TestNode node = (epoll ? node(1) : node(1).nio()).start()) {
      Channel channel = connect(node);
      KeepAlive.configure(channel, seconds);
      assertThat(channel.config().getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
      assertThat(numbers(channel)).containsExactly(seconds, interval, 3);
      KeepAlive.configure(channel, 0);
      assertThat(channel.config().getOption(ChannelOption.SO_KEEPALIVE)).isFalse();
      channel.close().sync();
    }
  }

  /**
   * A connection between nodes that carries nothing ends as soon as one that waits for an answer.
   */
  @ParameterizedTest
  @CsvSource({"true", "false"})
  void connectionsBetweenNodesAreProbed(boolean epoll) throws InterruptedException {
    try (TestNode node = (epoll ? node(1) : node(1).nio()).start()) {
      Channel channel = connect(node);
      new Sockets(node.loops, node.context.limits()).configure(channel);
      assertThat(numbers(channel)).containsExactly(15, 5, 3);
      channel.close().sync();
    }
  }

  private static Channel connect(TestNode node) throws InterruptedException {
    return new Bootstrap()
        .group(node.loops)
        .channel(new Sockets(node.loops, node.context.limits()).connecting())
        .handler(new ChannelInboundHandlerAdapter())
        .connect(node.address.host(), node.address.port())
        .sync()
        .channel();
  }

  private static Integer[] numbers(Channel channel) {
    if (channel instanceof EpollSocketChannel) {
      return new Integer[] {
        channel.config().getOption(EpollChannelOption.TCP_KEEPIDLE),
        channel.config().getOption(EpollChannelOption.TCP_KEEPINTVL),
        channel.config().getOption(EpollChannelOption.TCP_KEEPCNT)
      };
    }
    return new Integer[] {
      channel.config().getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE)),
      channel.config().getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL)),
      channel.config().getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT))
    };
  }
}
