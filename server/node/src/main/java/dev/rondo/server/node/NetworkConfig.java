package dev.rondo.server.node;

import dev.rondo.resp.RequestLimits;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.OutputBufferLimits;
import dev.rondo.server.config.OutputBufferLimits.ClientClass;
import dev.rondo.server.config.ThreadPlan;
import dev.rondo.server.edge.net.PushLimit;
import dev.rondo.server.session.Session;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** The limits of clients and threads, from the current settings. Thread-safe. */
final class NetworkConfig {
  private static final long MIN_PUSH_BYTES = 32L << 20;

  private final Config config;

  NetworkConfig(Config config) {
    this.config = config;
  }

  /** How many event loops serve clients. */
  int eventLoops() {
    return ThreadPlan.eventLoops(config, Runtime.getRuntime().availableProcessors());
  }

  /**
   * The request size limits. They are read for each argument, so they are cached and recomputed
   * only when a setting changes.
   */
  Supplier<RequestLimits> requestLimits() {
    AtomicReference<RequestLimits> limits =
        new AtomicReference<>(
            RequestLimits.DEFAULT
                .withMaxBulkBytes(config.get(NetworkSettings.PROTO_MAX_BULK_LEN))
                .withMaxRequestBytes(config.get(NetworkSettings.CLIENT_QUERY_BUFFER_LIMIT)));
    config.onChange(
        NetworkSettings.PROTO_MAX_BULK_LEN,
        bytes -> limits.updateAndGet(old -> old.withMaxBulkBytes(bytes)));
    config.onChange(
        NetworkSettings.CLIENT_QUERY_BUFFER_LIMIT,
        bytes -> limits.updateAndGet(old -> old.withMaxRequestBytes(bytes)));
    return limits::get;
  }

  /** The output buffer limit for pushed messages. */
  PushLimit pushLimit(Session session) {
    ClientClass kind = session.subscriptions().any() ? ClientClass.PUBSUB : ClientClass.NORMAL;
    OutputBufferLimits.Limit limit =
        config.get(NetworkSettings.CLIENT_OUTPUT_BUFFER_LIMIT).of(kind);
    return new PushLimit(
        limit.hardBytes() == 0 ? MIN_PUSH_BYTES : limit.hardBytes(),
        limit.softBytes(),
        limit.softSeconds());
  }
}
