package dev.rondo.server.edge.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.NodeId;
import dev.rondo.server.audit.AuditLog;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** What all connections to the Sentinel port share. Thread-safe, with one thread that updates. */
public final class Sentinel {
  /**
   * @param losses how often a node has ceased to be a candidate
   * @param tick counts the updates, which are {@link SentinelAvailability#TICK_MILLIS} apart
   */
  record State(Masters masters, long losses, long tick) {}

  private final NodeId self;
  private final AuditLog audit;
  private final List<String> names;
  private final Supplier<String> password;
  private final Supplier<String> redisVersion;
  private final AtomicLong lastClientId = new AtomicLong();
  private final AtomicBoolean wasAsked = new AtomicBoolean();
  private volatile State state;

  /**
   * @param names the names under which clients ask for the master
   * @param password empty for none
   */
  public Sentinel(
      NodeId self,
      AuditLog audit,
      List<String> names,
      Supplier<String> password,
      Supplier<String> redisVersion,
      Masters masters) {
    this.self = self;
    this.audit = audit;
    this.names = List.copyOf(names);
    this.password = password;
    this.redisVersion = redisVersion;
    this.state = new State(masters, 0, 0);
  }

  /** Begins a connection from {@code remoteHost} to this node's address {@code localHost}. */
  public SentinelClient connect(String remoteHost, String localHost) {
    return new SentinelClient(this, lastClientId.incrementAndGet(), remoteHost, localHost);
  }

  /** Takes the present candidates, and returns whether they have changed. */
  boolean update(Masters masters) {
    State before = state;
    boolean isLoss =
        before.masters().candidates().stream().anyMatch(each -> !masters.contains(each.id()));
    state = new State(masters, before.losses() + (isLoss ? 1 : 0), before.tick() + 1);
    return !masters.equals(before.masters());
  }

  void asked() {
    wasAsked.set(true);
  }

  /** Whether a client was given a master since the last call. */
  boolean takeAsked() {
    return wasAsked.getAndSet(false);
  }

  boolean hasHadClient(long id) {
    return id > 0 && id <= lastClientId.get();
  }

  AuditLog audit() {
    return audit;
  }

  State state() {
    return state;
  }

  NodeId self() {
    return self;
  }

  List<String> names() {
    return names;
  }

  String redisVersion() {
    return redisVersion.get();
  }

  boolean needsPassword() {
    return !password.get().isEmpty();
  }

  /** Without a password any is right, because some clients send that of the data port. */
  boolean accepts(byte[] given) {
    String wanted = password.get();
    return wanted.isEmpty() || MessageDigest.isEqual(given, wanted.getBytes(UTF_8));
  }
}
