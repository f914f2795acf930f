package dev.rondo.cluster.network.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.HashMap;
import java.util.Map;

/** Chooses the type of sockets for an event loop group, and configures them. */
final class Sockets {
  private static final WriteBufferWaterMark WATER_MARKS =
      new WriteBufferWaterMark(256 << 10, 512 << 10);

  private static final int MILLIS_PER_SECOND = 1_000;

  private final boolean epoll;
  private final BusLimits limits;

  Sockets(EventLoopGroup loops, BusLimits limits) {
    this.epoll = usesEpoll(loops);
    this.limits = limits;
  }

  private static boolean usesEpoll(EventLoopGroup loops) {
    return loops instanceof IoEventLoopGroup group && group.isCompatible(EpollIoHandle.class);
  }

  Class<? extends Channel> connecting() {
    return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  static Class<? extends ServerChannel> listening(EventLoopGroup loops) {
    return usesEpoll(loops) ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /**
   * Closes a connection at once, without sending the rest. Called on the channel's event loop;
   * harmless when it is already closed.
   */
  static void abort(Channel channel) {
    if (channel.isOpen()) {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
      var _ = channel.close();
    }
  }

  /** Configures a connection, whichever side opened it. */
  void configure(Channel channel) {
    Map<ChannelOption<?>, Object> options = new HashMap<>();
    options.put(ChannelOption.TCP_NODELAY, true);
    options.put(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARKS);
    if (epoll) {
      // without this, a connection to a vanished machine would stay open for a quarter of an hour
      options.put(EpollChannelOption.TCP_USER_TIMEOUT, limits.unresponsiveMillis());
    }
    channel.config().setOptions(options);
    channel.config().setRecvByteBufAllocator(new ReceiveBuffers());
    KeepAlive.configure(channel, limits.unresponsiveMillis() / MILLIS_PER_SECOND);
  }
}
