package dev.rondo.server.edge.net;

import dev.rondo.cluster.network.netty.NameResolver;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.resp.RequestEncoder;
import dev.rondo.server.command.dump.OtherServers;
import dev.rondo.storage.Completion;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Sends commands to other servers, on the event loops of this one. */
public final class CommandSender implements OtherServers {
  private static final int MAX_LINE_BYTES = 64 << 10;
  private static final String CONNECTING = "connecting to the client";
  private static final String WRITING = "writing to target instance";
  private static final String READING = "reading to target instance";

  private final EventLoops loops;

  /**
   * Separate from the resolver of the cluster bus, whose connections must not wait for a slow host
   * name that a client has given.
   */
  private final NameResolver names = new NameResolver();

  public CommandSender(EventLoops loops) {
    this.loops = loops;
  }

  @Override
  public void send(
      String host,
      int port,
      int silenceMillis,
      List<List<byte[]>> login,
      List<List<byte[]>> commands,
      Completion<List<String>> done) {
    Conversation conversation = new Conversation(login, commands, done);
    if (host.isEmpty() || port == 0) {
      conversation.fail(host.isEmpty() ? CONNECTING : WRITING, new ConnectException());
      return;
    }
    names.resolve(
        new NodeAddress(host, port),
        found -> {
          if (found == null) {
            conversation.fail(CONNECTING, new UnknownHostException(host));
          } else {
            connect(found, silenceMillis, conversation);
          }
        });
  }

  private void connect(InetSocketAddress address, int silenceMillis, Conversation conversation) {
    new Bootstrap()
        .group(loops.group())
        .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, silenceMillis)
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                channel
                    .pipeline()
                    .addLast(
                        new IdleStateHandler(true, 0, 0, silenceMillis, TimeUnit.MILLISECONDS),
                        new LineBasedFrameDecoder(MAX_LINE_BYTES),
                        conversation);
              }
            })
        .connect(address)
        .addListener(connected -> {
          if (!connected.isSuccess()) {
            boolean late = connected.cause() instanceof ConnectTimeoutException;
            conversation.fail(late ? CONNECTING : WRITING, connected.cause());
          }
        });
  }

  /** One connection, on its event loop. */
  private static final class Conversation extends SimpleChannelInboundHandler<ByteBuf> {
    private final List<List<byte[]>> login;
    private final List<List<byte[]>> commands;
    private final Completion<List<String>> done;
    private final List<String> lines = new ArrayList<>();
    private boolean ended;

    Conversation(
        List<List<byte[]>> login, List<List<byte[]>> commands, Completion<List<String>> done) {
      this.login = login;
      this.commands = commands;
      this.done = done;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      send(login, context);
    }

    private static void send(List<List<byte[]>> commands, ChannelHandlerContext context) {
      List<byte[]> parts = new ArrayList<>();
      for (List<byte[]> words : commands) {
        RequestEncoder.encode(words.toArray(byte[][]::new), parts::add);
      }
      context
          .writeAndFlush(Unpooled.wrappedBuffer(parts.size(), parts.toArray(byte[][]::new)))
          .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf line) {
      lines.add(line.toString(StandardCharsets.ISO_8859_1));
      boolean loggedIn = lines.size() == login.size();
      if (loggedIn && lines.stream().noneMatch(each -> each.startsWith("-"))) {
        send(commands, context);
      } else if ((loggedIn || lines.size() == login.size() + commands.size()) && !ended) {
        ended = true;
        context.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        done.success(List.copyOf(lines));
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof IdleStateEvent) {
        exceptionCaught(context, new SocketTimeoutException());
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      fail(READING, new ClosedChannelException());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      fail(READING, cause);
      context.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    void fail(String step, Throwable cause) {
      if (!ended) {
        ended = true;
        done.failure(new IOException(step, cause));
      }
    }
  }
}
