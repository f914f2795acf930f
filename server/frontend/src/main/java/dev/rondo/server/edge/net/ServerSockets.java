package dev.rondo.server.edge.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Sockets that listen. One thread at a time may use it, and never an event loop. */
final class ServerSockets {

  static final WriteBufferWaterMark WATER_MARKS = new WriteBufferWaterMark(128 << 10, 256 << 10);

  private final EventLoopGroup loops;
  private final List<Channel> listening = new ArrayList<>();

  ServerSockets(EventLoopGroup loops) {
    this.loops = loops;
  }

  /**
   * Starts listening on one port.
   *
   * @param addresses at least one of them is listened on; port 0 takes a free one, the same for all
   * @param admit takes each new connection, on its event loop
   * @return the first address, with the port
   * @throws BindException if a required address is unavailable, or all are
   */
  InetSocketAddress listen(
      List<BindAddress> addresses, int port, int backlog, Consumer<Channel> admit)
      throws BindException {
    return BindAddress.bindAll(
        addresses, port, (host, chosen) -> bind(host, chosen, backlog, admit));
  }

  /**
   * Listens on a Unix socket. An existing one is replaced, because it may belong to a process that
   * was killed.
   *
   * @param permissions of the socket's file; 0 for the system's default
   * @throws IOException when it is not available, or another file has its name
   */
  void listenUnix(Path path, int permissions, int backlog, Consumer<Channel> admit)
      throws IOException {
    if (Files.exists(path) && !Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
      throw new BindException("cannot listen on " + path + ": it is not a socket");
    }
    Files.deleteIfExists(path);
    Path directory = path.getParent();
    if (directory != null) {
      Files.createDirectories(directory);
    }
    boolean epoll = Epoll.isAvailable();
    ChannelFuture bound =
        bootstrap(backlog, admit)
            .channel(
                epoll ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class)
            .bind(epoll ? new DomainSocketAddress(path.toFile()) : UnixDomainSocketAddress.of(path))
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new BindException("cannot listen on " + path + ": " + bound.cause().getMessage());
    }
    listening.add(bound.channel());
    if (permissions != 0) {
      Files.setPosixFilePermissions(path, permissions(permissions));
    }
  }

  /** Converts the mode bits of chmod to permissions; the lowest bit lets others execute. */
  private static Set<PosixFilePermission> permissions(int bits) {
    Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
    PosixFilePermission[] all = PosixFilePermission.values();
    for (int i = 0; i < all.length; i++) {
      if ((bits & 1 << (all.length - 1 - i)) != 0) {
        permissions.add(all[i]);
      }
    }
    return permissions;
  }

  private InetSocketAddress bind(String host, int port, int backlog, Consumer<Channel> admit)
      throws BindException {
    ChannelFuture bound =
        bootstrap(backlog, admit)
            .channel(
                Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .bind(new InetSocketAddress(host, port))
            .awaitUninterruptibly();
    if (bound.isSuccess()) {
      listening.add(bound.channel());
      return (InetSocketAddress) bound.channel().localAddress();
    }

    throw new BindException(
        "cannot listen on %s port %d: %s".formatted(host, port, bound.cause().getMessage()));
  }

  /** What sockets of all kinds have in common. */
  private ServerBootstrap bootstrap(int backlog, Consumer<Channel> admit) {
    return new ServerBootstrap()
        .group(loops)
        .option(ChannelOption.SO_BACKLOG, backlog)
        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARKS)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                admit.accept(channel);
              }
            });
  }

  /** Stops listening; accepted connections stay open. */
  void close() {
    listening.forEach(channel -> channel.close().syncUninterruptibly());
    listening.clear();
  }
}
