package dev.rondo.server.routing;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.network.transport.Iterations;
import dev.rondo.cluster.simulation.ImmediateIterations;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Some nodes in one process: real command tables, dispatchers, coordinators and stores. Messages
 * are delivered directly, with faults that the test injects. Waiting between attempts only advances
 * the clock.
 */
public final class FrontEnds implements Scheduler, AutoCloseable {
  static final int DATABASES = 16;

  final SettableClock clock = new SettableClock();
  final AtomicLong nanos = new AtomicLong();
  public final List<FrontEnd> nodes = new ArrayList<>();
  public final FixedRing ring;
  public final DirectNetwork network;
  final List<Long> waits = new ArrayList<>();

  /** Runs when a request waits before another attempt. */
  public Runnable whileWaiting = () -> {};

  /** Whether PUBSUB counts the clients of all nodes. */
  public boolean countsAllNodes = true;

  ConsistencyPolicy policy = ConsistencyPolicy.of(Consistency.QUORUM);

  /** What the write {@code FAIL key} fails with. */
  RuntimeException failure = new IllegalStateException("the test has set no failure");

  /** One for all nodes, which call each other directly. */
  final Iterations iterations = new ImmediateIterations();

  /** Whether the nodes have the scripting commands. */
  final boolean hasScripts;

  public FrontEnds(int nodeCount, int replicas) {
    this(nodeCount, replicas, false);
  }

  FrontEnds(int nodeCount, int replicas, boolean hasScripts) {
    this.hasScripts = hasScripts;
    ring = new FixedRing(replicas);
    network = new DirectNetwork(ring, this::byId);
    for (int i = 0; i < nodeCount; i++) {
      nodes.add(new FrontEnd(this, i, replicas));
    }
  }

  public FrontEnd node(int i) {
    return nodes.get(i);
  }

  /** A key that a given node coordinates while all are live. */
  public String keyOf(FrontEnd node, String name) {
    for (int i = 0; ; i++) {
      String key = name + i;
      if (ring.replicasOf(Slots.of(Bytes.of(key))).getFirst().equals(node.id)) {
        return key;
      }
    }
  }

  private FrontEnd byId(NodeId id) {
    return nodes.stream().filter(node -> node.id.equals(id)).findAny().orElseThrow();
  }

  /** A command that waits takes no time but that of the clock. */
  void after(long millis, Runnable task) {
    clock.advanceMillis(millis);
    whileWaiting.run();
    task.run();
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    waits.add(delayMillis);
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(delayMillis));
    whileWaiting.run();
    task.run();
    return () -> {};
  }

  @Override
  public void close() {
    nodes.forEach(FrontEnd::close);
  }
}
