package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.network.transport.ConnectionClass;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** What the transport and the listener of a node's bus share. */
public final class BusContext {
  private final Identity self;
  private final BusLimits limits;
  private final Encryption encryption;
  private final RandomGenerator random;
  private final LongSupplier nanoClock;
  private final RefusalLog refusals;

  private final Map<ConnectionClass, ConnectionTraffic> traffic =
      new EnumMap<>(ConnectionClass.class);

  /**
   * @param random for nonces and pauses; used by several threads and must be unpredictable, so a
   *     {@link java.security.SecureRandom} in production
   * @param nanoClock as {@link System#nanoTime}
   */
  public BusContext(
      Identity self,
      BusLimits limits,
      Encryption encryption,
      RandomGenerator random,
      LongSupplier nanoClock) {
    this.self = self;
    this.limits = limits;
    this.encryption = encryption;
    this.random = random;
    this.nanoClock = nanoClock;
    this.refusals = new RefusalLog(nanoClock);
    for (ConnectionClass connectionClass : ConnectionClass.values()) {
      traffic.put(connectionClass, new ConnectionTraffic());
    }
  }

  /** How many messages this node has sent to others since its start. */
  public long sentMessages() {
    return traffic.values().stream().mapToLong(each -> each.sentMessages.sum()).sum();
  }

  /** How many messages this node has received from others since its start. */
  public long receivedMessages() {
    return traffic.values().stream().mapToLong(each -> each.receivedMessages.sum()).sum();
  }

  Identity self() {
    return self;
  }

  BusLimits limits() {
    return limits;
  }

  Encryption encryption() {
    return encryption;
  }

  RandomGenerator random() {
    return random;
  }

  LongSupplier nanoClock() {
    return nanoClock;
  }

  RefusalLog refusals() {
    return refusals;
  }

  ConnectionTraffic traffic(ConnectionClass connectionClass) {
    return Objects.requireNonNull(traffic.get(connectionClass));
  }

  byte[] newNonce() {
    byte[] nonce = new byte[Hello.NONCE_BYTES];
    random.nextBytes(nonce);
    return nonce;
  }
}
