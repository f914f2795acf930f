package dev.rondo.compat.faults;

import static dev.rondo.compat.faults.Drill.check;
import static dev.rondo.compat.faults.Drill.equal;

import dev.rondo.compat.apps.ExpressApplication;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * BullMQ and Bull without hash tags, on nodes with default settings, while nodes are killed and cut
 * off. At every moment each job must be in exactly one state, and in the end all must be completed.
 */
final class QueuesDrill implements AutoCloseable {
  private static final int NODES = Effort.of(4, 5);
  private static final int PORT = 7001;
  private static final int JOBS_OF_A_PHASE = Effort.of(3, 20);
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final List<String> LISTS = List.of("wait", "active");
  private static final List<String> STATES =
      List.of("wait", "active", "delayed", "completed", "failed");

  private final Namespaces namespaces;
  private final List<RondoProcess> nodes = new ArrayList<>();
  private final QueueApplication application;

  /** A node that is in service. */
  private int witness;

  private int checks;

  static void run(Namespaces namespaces) throws IOException {
    try (QueuesDrill drill = new QueuesDrill(namespaces)) {
      drill.awaitJobs("without a fault");
      // most scripts of a queue run on the leaseholder of this key
      drill.cutOff(drill.primaryOf(key("bull", "wait")));
      drill.kill(drill.primaryOf(key("bullmq", "wait")));
      if (Effort.IS_FULL) {
        drill.cutOff(drill.primaryOf(key("bullmq", "wait")));
      }
      drill.finish();
    }
  }

  private QueuesDrill(Namespaces namespaces) throws IOException {
    this.namespaces = namespaces;
    String seeds = Namespaces.seeds(NODES, PORT);
    nodes.addAll(
        RondoProcess.startAll(NODES, i -> namespaces.startNode(i, PORT, "--seeds", seeds)));
    for (int i = 0; i < NODES; i++) {
      int node = i;
      await("all nodes are up", () -> RondoCluster.upNodes(address(node)) == NODES);
    }
    application =
        new QueueApplication(
            ExpressApplication.install(),
            IntStream.range(0, NODES).mapToObj(QueuesDrill::address).toList());
  }

  private void kill(int node) {
    witness = (node + 1) % NODES;
    nodes.get(node).kill9();
    awaitJobs("node " + node + " is killed");
    nodes.get(node).restart();
    awaitReturn(node);
  }

  private void cutOff(int node) {
    witness = (node + 1) % NODES;
    namespaces.cutOff(node);
    awaitChecking("the cut is noticed", () -> RondoCluster.upNodes(address(witness)) < NODES);
    awaitJobs("node " + node + " is cut off");
    namespaces.heal(node);
    awaitReturn(node);
  }

  private void awaitReturn(int node) {
    awaitChecking(
        "node " + node + " is back",
        () ->
            RondoCluster.upNodes(address(node)) == NODES
                && RondoCluster.upNodes(address(witness)) == NODES);
  }

  private void awaitJobs(String phase) {
    long begun = System.nanoTime();
    Map<String, Integer> before = new HashMap<>();
    QueueApplication.QUEUES.forEach(queue -> before.put(queue, application.done(queue).size()));
    before.forEach((queue, count) ->
        awaitChecking(
            queue + " works while " + phase,
            () -> application.done(queue).size() >= count + JOBS_OF_A_PHASE));
    System.out.printf(
        "%s: %d jobs of each queue in %d ms%n",
        phase, JOBS_OF_A_PHASE, Duration.ofNanos(System.nanoTime() - begun).toMillis());
  }

  private void finish() {
    application.stopProducers();
    awaitChecking("the producers stop", application::haveProducersStopped);
    for (String queue : QueueApplication.QUEUES) {
      Map<String, String> completed = new HashMap<>();
      application.added(queue).forEach(job -> completed.put(job, "completed"));
      await(queue + " completes all jobs", () -> states(queue).equals(Optional.of(completed)));
      equal(application.added(queue), application.done(queue));
      System.out.printf("%s: all %d jobs are completed%n", queue, completed.size());
    }
    System.out.printf("the states were checked %d times%n", checks);
  }

  /** Checks the states of all jobs again and again while it waits. */
  private void awaitChecking(String what, Callable<Boolean> condition) {
    await(
        what,
        () ->
            QueueApplication.QUEUES.stream().allMatch(queue -> states(queue).isPresent())
                && condition.call());
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(LIMIT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .until(condition);
  }

  /**
   * The state of each job at one moment, or nothing if the keys cannot be read now. Fails if a job
   * has no state or several.
   */
  private Optional<Map<String, String>> states(String queue) {
    Set<String> added = application.added(queue);
    Reply reply;
    try (RawClient client = RawClient.connect(address(witness), LIMIT)) {
      client.call("MULTI");
      for (String state : STATES) {
        client.call(LISTS.contains(state) ? "LRANGE" : "ZRANGE", key(queue, state), "0", "-1");
      }
      reply = client.call("EXEC");
    }
    if (reply.isError()) {
      System.out.println("the states of " + queue + " cannot be read: " + reply);
      return Optional.empty();
    }
    Map<String, String> states = new HashMap<>();
    for (int i = 0; i < STATES.size(); i++) {
      for (Reply job : reply.children().get(i).children()) {
        String other = states.put(job.string(), STATES.get(i));
        check(
            "%s of %s is in %s and in %s".formatted(job.string(), queue, other, STATES.get(i)),
            other == null);
      }
    }
    added.forEach(job -> check(job + " of " + queue + " is lost", states.containsKey(job)));
    checks++;
    return Optional.of(states);
  }

  private int primaryOf(String key) {
    try (RawClient client = RawClient.connect(address(witness), LIMIT)) {
      long slot = client.call("CLUSTER", "KEYSLOT", key).integer();
      String host =
          RondoCluster.masters(client).stream()
              .filter(master -> master.has(slot))
              .map(RondoCluster.Master::host)
              .findFirst()
              .orElseThrow();
      return IntStream.range(0, NODES)
          .filter(i -> List.of(Namespaces.busHost(i), Namespaces.clientHost(i)).contains(host))
          .findFirst()
          .orElseThrow();
    }
  }

  private static String key(String queue, String state) {
    return "bull:" + queue + ":" + state;
  }

  private static InetSocketAddress address(int i) {
    return new InetSocketAddress(Namespaces.clientHost(i), PORT);
  }

  @Override
  public void close() {
    application.errors().forEach((error, count) -> System.out.println(count + " times " + error));
    application.close();
    RondoProcess.closeAll(nodes);
  }
}
