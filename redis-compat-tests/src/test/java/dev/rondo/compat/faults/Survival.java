package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.Effort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * A fault of one node under load through the others: no request fails, and afterwards all nodes are
 * equal. Prints how long requests took.
 */
final class Survival {
  enum Kind {
    /** A replica may lack the last writes afterwards, and no node has a hint for them. */
    KILLED,
    PAUSED,
    PARTITIONED
  }

  private static final Duration FAULT =
      Duration.ofSeconds(Integer.getInteger("rondo.faults.seconds", Effort.of(2, 4)));

  /**
   * For measurements: the failure detector needs ten seconds to learn how regular heartbeats are.
   */
  private static final Duration WARM_UP =
      FAULT.toSeconds() >= 10 ? Duration.ofSeconds(10) : Duration.ZERO;

  private static final int WARM_UP_REQUESTS = Effort.of(120, 4_000);

  private Survival() {}

  /**
   * Causes the fault under load, ends it, and checks the outcome.
   *
   * @param nodes all of them; the last one has the fault
   * @param end ends the fault, and returns when the node is in service again
   */
  static void of(Kind kind, List<InetSocketAddress> nodes, Runnable fault, Runnable end)
      throws InterruptedException {
    SteadyLoad load = SteadyLoad.on(nodes.subList(0, nodes.size() - 1));
    load.addReader(nodes.getFirst());
    load.awaitMore(WARM_UP_REQUESTS);
    load.keepFor(WARM_UP);
    load.takeLongest();
    fault.run();
    load.keepFor(FAULT);
    load.awaitEachClient(); // no request waits for the end of the fault
    System.out.printf("%s: longest ms meanwhile %s%n", kind, load.takeLongest());
    end.run();
    load.awaitMore(WARM_UP_REQUESTS);
    load.stop();
    System.out.printf(
        "%s for %d s: %d requests through the others, %d failed%n%s",
        kind,
        FAULT.toSeconds(),
        load.latencies().count(),
        load.failures().size(),
        load.latencies().report());
    assertThat(load.failures()).isEmpty();
    long equalMillis = Equality.await(List.of(nodes.getLast()), load.acknowledged());
    if (kind == Kind.KILLED) {
      Equality.repairAfterKill(nodes, load.acknowledged());
    }
    equalMillis += Equality.await(nodes, load.acknowledged());
    System.out.printf("  equal %d ms after the load%n", equalMillis);
  }
}
