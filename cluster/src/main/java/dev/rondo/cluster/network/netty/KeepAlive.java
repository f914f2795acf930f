package dev.rondo.cluster.network.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import jdk.net.ExtendedSocketOptions;

/**
 * Lets TCP notice during silence that the other machine is gone, as Redis's {@code tcp-keepalive}
 * does: the first probe after the given period of silence, then three probes within the same time.
 * By default the operating system waits two hours.
 */
public final class KeepAlive {
  private static final int PROBES = 3;

  private KeepAlive() {}

  /**
   * Configures a connection.
   *
   * @param seconds of silence before the first probe; 0 for no probes
   */
  public static void configure(Channel channel, int seconds) {
    ChannelConfig config = channel.config();
    config.setOption(ChannelOption.SO_KEEPALIVE, seconds > 0);
    if (seconds == 0) {
      return;
    }
    int intervalSeconds = Math.max(1, seconds / PROBES);
    if (channel instanceof EpollSocketChannel) {
      config.setOption(EpollChannelOption.TCP_KEEPIDLE, seconds);
      config.setOption(EpollChannelOption.TCP_KEEPINTVL, intervalSeconds);
      config.setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
    } else {
      // ignored where the operating system does not support them
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), seconds);
      config.setOption(
          NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), intervalSeconds);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
    }
  }
}
