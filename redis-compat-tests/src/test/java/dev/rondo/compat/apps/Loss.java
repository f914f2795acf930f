package dev.rondo.compat.apps;

import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.awaitility.Awaitility;

/** The loss of a node in the midst of what an application does. */
final class Loss {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int ROUNDS = Effort.of(4, 15);
  private static final int LOST = 2;

  private Loss() {}

  /**
   * One round of an application's work. It fails with an {@link AssertionError} when an answer is
   * wrong, and with any other exception when there was no answer: then it is done once more, as an
   * application's users do, with the same number.
   */
  interface Round {
    void run(int number) throws Exception;
  }

  /**
   * Runs rounds with three nodes, kills the third with SIGKILL, runs as many with two, starts it
   * again and runs as many with three.
   *
   * @return how many rounds were done; their numbers count from 0
   */
  static int through(RondoCluster cluster, Round work) {
    return through(cluster, RondoProcess::kill9, work);
  }

  /** The same with another way to end the node. */
  static int through(RondoCluster cluster, Consumer<RondoProcess> end, Round work) {
    int done = rounds(0, work);
    end.accept(cluster.node(LOST));
    try {
      done = rounds(done, work);
    } finally {
      cluster.node(LOST).restart();
      cluster.awaitAllUp();
    }
    return rounds(done, work);
  }

  private static int rounds(int from, Round work) {
    for (int i = from; i < from + ROUNDS; i++) {
      int number = i;
      await(
          "round " + number,
          () -> {
            work.run(number);
            return true;
          });
    }
    return from + ROUNDS;
  }

  /**
   * Waits until something is true; exceptions but {@link AssertionError} mean "not yet". It is
   * checked on this thread, because locks belong to a thread.
   */
  static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .pollInSameThread()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptionsMatching(e -> !(e instanceof AssertionError))
        .until(condition);
  }
}
