package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoProcess;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Whether every node itself has what was acknowledged. */
final class Equality {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration REPAIR_LIMIT = Duration.ofMinutes(3);

  /** About two writes of each client. */
  private static final int MOST_IN_FLIGHT = 8;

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
          .ignoreException(UncheckedIOException.class)
          .untilAsserted(() -> assertThat(differences(node, expected)).isEmpty());
    }
    return (System.nanoTime() - before) / 1_000_000;
  }

  /**
   * A killed coordinator leaves no hint for a replica that its last writes have not reached. This
   * demands that few keys differ, each on one node, and lets anti-entropy repair them.
   */
  static void repairAfterKill(List<InetSocketAddress> nodes, Map<String, String> expected) {
    Awaitility.await("a majority has each value")
        .atMost(LIMIT)
        .until(
            () ->
                nodes.stream()
                    .flatMap(node -> differences(node, expected).keySet().stream())
                    .toList(),
            keys -> keys.size() <= MOST_IN_FLIGHT && Set.copyOf(keys).size() == keys.size());
    String port = Integer.toString(nodes.getFirst().getPort());
    Program.Result repair = RondoProcess.command(REPAIR_LIMIT, "repair", "--wait", "--port", port);
    assertThat(repair.exitCode()).as(repair.output()).isZero();
  }

  /** The keys of which a node has another value, with that value. */
  private static Map<String, Reply> differences(
      InetSocketAddress node, Map<String, String> expected) {
    try (RawClient client = RawClient.connect(node)) {
      List<Map.Entry<String, String>> all = List.copyOf(expected.entrySet());
      List<Reply> replies =
          client.callAll(all.stream().map(each -> List.of("AT", "ONE", "GET", each.getKey())));
      return IntStream.range(0, all.size())
          .filter(i -> !replies.get(i).equals(Reply.bulk(all.get(i).getValue())))
          .boxed()
          .collect(Collectors.toMap(i -> all.get(i).getKey(), replies::get));
    }
  }
}
