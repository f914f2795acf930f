package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Whether every node itself has what was acknowledged. */
final class Equality {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private Equality() {}

  /**
   * Waits until each node's own copy of each key is the one expected. With as many nodes as
   * replicas, a read of one replica is a read of the node's own copy.
   *
   * @return how many milliseconds that took
   */
  static long await(List<InetSocketAddress> nodes, Map<String, String> expected) {
    long before = System.nanoTime();
    for (InetSocketAddress node : nodes) {
      Awaitility.await(node + " has all")
          .atMost(LIMIT)
          .pollInterval(Duration.ofMillis(100))
          .untilAsserted(() -> assertThat(differences(node, expected)).isEmpty());
    }
    return (System.nanoTime() - before) / 1_000_000;
  }

  private static List<String> differences(InetSocketAddress node, Map<String, String> expected) {
    try (RawClient client = RawClient.connect(node)) {
      List<Map.Entry<String, String>> all = List.copyOf(expected.entrySet());
      List<Reply> replies =
          client.callAll(all.stream().map(each -> List.of("AT", "ONE", "GET", each.getKey())));
      return IntStream.range(0, all.size())
          .filter(i -> !replies.get(i).equals(Reply.bulk(all.get(i).getValue())))
          .mapToObj(i -> all.get(i).getKey() + " is " + replies.get(i))
          .toList();
    } catch (UncheckedIOException e) {
      return List.of(e.toString());
    }
  }
}
