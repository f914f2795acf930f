package dev.rondo.compat.support;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A cluster of Rondo, seen as the one server that its clients are to take it for: each client is
 * sent to the next node. What is asked of a process is asked of all of them.
 */
public final class ClusterUnderTest implements RedisUnderTest {

  private final RondoCluster cluster;
  private int next;

  private ClusterUnderTest(RondoCluster cluster) {
    this.cluster = cluster;
  }

  /** Starts the nodes. */
  public static ClusterUnderTest start(int nodes, String... options) {
    return new ClusterUnderTest(RondoCluster.startPatient(nodes, options));
  }

  @Override
  public String name() {
    return "cluster";
  }

  /** The port of the node whose turn it is: another with each call. */
  @Override
  public int port() {
    next = (next + 1) % cluster.nodes().size();
    return cluster.node(next).port();
  }

  /** Not the first, because that one may have founded the ring. */
  @Override
  public RedisUnderTest oneNode() {
    return cluster.node(1);
  }

  @Override
  public List<? extends RedisUnderTest> nodes() {
    return cluster.nodes();
  }

  @Override
  public long pid() {
    return oneNode().pid();
  }

  @Override
  public Path dataDirectory() {
    return oneNode().dataDirectory();
  }

  @Override
  public String outputTail(int maxBytes) {
    return cluster.nodes().stream()
        .map(node -> node + "\n" + node.outputTail(maxBytes / cluster.nodes().size()))
        .collect(Collectors.joining("\n"));
  }

  @Override
  public long residentBytes() {
    return cluster.nodes().stream().mapToLong(RedisUnderTest::residentBytes).sum();
  }

  @Override
  public long peakResidentBytes() {
    return cluster.nodes().stream().mapToLong(RedisUnderTest::peakResidentBytes).sum();
  }

  @Override
  public void kill9() {
    cluster.nodes().forEach(RedisUnderTest::kill9);
  }

  @Override
  public void stop() {
    cluster.nodes().forEach(RedisUnderTest::stop);
  }

  @Override
  public void restart() {
    kill9();
    cluster.nodes().forEach(RedisUnderTest::restart);
    cluster.awaitAllUp();
  }

  @Override
  public boolean isAlive() {
    return cluster.nodes().stream().allMatch(RedisUnderTest::isAlive);
  }

  @Override
  public void close() {
    cluster.close();
  }

  @Override
  public String toString() {
    return cluster.nodes().toString();
  }
}
