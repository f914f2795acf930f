package dev.rondo.server.edge.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** Sends single messages to Unix sockets of other programs. */
public final class UnixDatagram {
  /** The written prefix of a name in Linux's abstract namespace. */
  private static final char ABSTRACT = '@';

  private UnixDatagram() {}

  /**
   * Sends a text and waits until the system has taken it.
   *
   * @throws IOException when it does not, or this system has no such sockets
   */
  public static void send(String socket, String text) throws IOException {
    if (!Epoll.isAvailable()) {
      throw new IOException("datagrams to Unix sockets need epoll", Epoll.unavailabilityCause());
    }
    String path = socket.charAt(0) == ABSTRACT ? '\0' + socket.substring(1) : socket;
    EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    try {
      ChannelFuture connected =
          new Bootstrap()
              .group(group)
              .channel(EpollDomainDatagramChannel.class)
              .handler(new ChannelInboundHandlerAdapter())
              .connect(new DomainSocketAddress(path));
      await(connected);
      Channel channel = connected.channel();
      await(channel.writeAndFlush(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8))));
      await(channel.close());
    } finally {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  private static void await(ChannelFuture done) throws IOException {
    if (!done.awaitUninterruptibly().isSuccess()) {
      throw new IOException(done.cause());
    }
  }
}
