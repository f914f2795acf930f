package dev.rondo.server.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.rondo.server.config.ConfigSources;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SystemdTest {
  @TempDir Path directory;

  private static Systemd with(String supervised, Map<String, String> environment) {
    return Systemd.of(ConfigSources.ofFlags("--supervised", supervised).resolve(), environment);
  }

  @ParameterizedTest
  @ValueSource(strings = {"systemd", "auto"})
  void hearsThatTheNodeIsReadyAndThatItStops(String supervised) throws InterruptedException {
    assumeTrue(Epoll.isAvailable(), "only Linux has epoll");
    String path = directory.resolve("notify").toString();
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    try {
      Channel systemd =
          new Bootstrap()
              .group(group)
              .channel(EpollDomainDatagramChannel.class)
              .handler(
                  new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                    @Override
                    protected void channelRead0(
                        ChannelHandlerContext context, DomainDatagramPacket packet) {
                      heard.add(packet.content().toString(StandardCharsets.UTF_8));
                    }
                  })
              .bind(new DomainSocketAddress(path))
              .syncUninterruptibly()
              .channel();
      Systemd service = with(supervised, Map.of("NOTIFY_SOCKET", path));

      service.ready();
      service.stopping();

      assertThat(heard.poll(60, TimeUnit.SECONDS)).startsWith("READY=1\n");
      assertThat(heard.poll(60, TimeUnit.SECONDS)).isEqualTo("STOPPING=1\n");
      systemd.close().syncUninterruptibly();
    } finally {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  @Test
  void isNotThereUnlessItStartedTheNodeAndTheSettingsSaySo() {
    assertThat(with("auto", Map.of()).isWaiting()).isFalse();
    assertThat(with("no", Map.of("NOTIFY_SOCKET", "/run/x")).isWaiting()).isFalse();
  }
}
