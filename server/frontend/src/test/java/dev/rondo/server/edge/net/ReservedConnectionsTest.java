package dev.rondo.server.edge.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReservedConnectionsTest {
  private final ReservedConnections reserve = new ReservedConnections();
  private final List<String> outcomes = new ArrayList<>();

  private EmbeddedChannel connect(String name, String... packets) {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    reserve.screen(
        channel, 1000, () -> outcomes.add("admit " + name), () -> outcomes.add("refuse " + name));
    for (String packet : packets) {
      channel.writeInbound(Unpooled.copiedBuffer(packet, US_ASCII));
    }
    return channel;
  }

  @Test
  void admitsOnlyAfterAnEmptyRequest() {
    ByteBuf rest = connect("operator", "*0", "\r\nPING\r\n").readInbound();
    assertThat(rest.toString(US_ASCII)).isEqualTo("PING\r\n");
    rest.release();
    assertThat(connect("client", "PING", "*0\r\n").finish()).isFalse();
    EmbeddedChannel silent = connect("silent");
    silent.advanceTimeBy(1, TimeUnit.SECONDS);
    silent.runPendingTasks();
    assertThat(outcomes).containsExactly("admit operator", "refuse client", "refuse silent");
  }

  @Test
  void theOldestSilentConnectionGivesWay() {
    IntStream.rangeClosed(0, ReservedConnections.MAX_UNDECIDED)
        .mapToObj(i -> connect("" + i))
        .toList()
        .forEach(EmbeddedChannel::runPendingTasks);
    assertThat(outcomes).containsExactly("refuse 0");
  }

  @Test
  void theOldestOperatorGivesWay() {
    List<EmbeddedChannel> all =
        IntStream.rangeClosed(0, ReservedConnections.MAX_ADMITTED)
            .mapToObj(i -> connect("" + i, "*0\r\n"))
            .toList();
    assertThat(all).filteredOn(channel -> !channel.isOpen()).containsExactly(all.getFirst());
  }
}
