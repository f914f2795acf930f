package dev.rondo.server.routing.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.resp.RequestLimits;
import dev.rondo.server.command.Bytes;
import dev.rondo.storage.Completion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OutboxTest {
  private final List<List<String>> batches = new ArrayList<>();
  private final Deque<Completion<byte[]>> inFlight = new ArrayDeque<>();
  private int lost;
  private final Outbox<byte[]> outbox =
      new Outbox<>(
          new NodeId(1),
          (_, command, done) -> {
            ForwardRequest request = ForwardCodec.decode(command, RequestLimits.DEFAULT);
            batches.add(
                ((ForwardRequest.Changed) request).keys().stream().map(Bytes::text).toList());
            inFlight.add(done);
          },
          new Outbox.Format<>(ForwardRequest.Changed::new, key -> key.length),
          () -> lost++);

  private void add(int from, int to) {
    IntStream.range(from, to).forEach(i -> outbox.add(Bytes.of("k" + i)));
  }

  private void succeed() {
    inFlight.remove().success(new byte[0]);
  }

  @Test
  void oneBatchIsInFlightAndTheRestFollowsInOrder() {
    add(0, 1);
    assertThat(batches).containsExactly(List.of("k0"));
    add(1, 1502);
    assertThat(batches).hasSize(1);
    succeed();
    assertThat(batches).hasSize(2);
    assertThat(batches.get(1)).hasSize(1000).startsWith("k1").endsWith("k1000");
    succeed();
    assertThat(batches.get(2)).hasSize(501).startsWith("k1001").endsWith("k1501");
    succeed();
    assertThat(inFlight).isEmpty();
    add(0, 1);
    assertThat(batches).hasSize(4);
    assertThat(lost).isZero();
  }

  @Test
  void aBatchThatFailsIsLostAndTheNextIsSent() {
    add(0, 3);
    inFlight.remove().failure(new ClusterException(ClusterException.Kind.TIMEOUT, "cut"));
    assertThat(lost).isEqualTo(1);
    assertThat(batches.get(1)).containsExactly("k1", "k2");
  }

  @Test
  void waitingMessagesAreBounded() {
    byte[] large = new byte[1 << 20];
    for (int i = 0; i < 40; i++) {
      outbox.add(large);
    }
    assertThat(lost).isEqualTo(40 - 33);
  }
}
