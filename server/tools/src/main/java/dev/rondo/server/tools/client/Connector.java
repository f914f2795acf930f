package dev.rondo.server.tools.client;

import dev.rondo.server.redis.reply.ServerAddress;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;

/** Opens connections with the timeout and the TLS settings of a server's address. */
final class Connector {
  private Connector() {}

  /** Resolves the host on this thread, and begins to connect. The handlers see plain text. */
  static ChannelFuture connect(
      Bootstrap sockets, ServerAddress address, ChannelHandler... handlers) {
    return sockets
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, address.timeoutMillis())
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel opened) {
                ServerAddress.Encryption encryption = address.encryption();
                if (encryption != null) {
                  SslHandler tls =
                      new SslHandler(encryption.engine(address.host(), address.port()));
                  tls.setHandshakeTimeoutMillis(address.timeoutMillis());
                  opened.pipeline().addLast(tls);
                }
                opened.pipeline().addLast(handlers);
              }
            })
        .connect(new InetSocketAddress(address.host(), address.port()));
  }
}
