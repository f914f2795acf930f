package dev.rondo.compat.support;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.protocol.ProtocolVersion;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.CacheFrontend;
import io.lettuce.core.support.caching.ClientSideCaching;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.csc.Cache;
import redis.clients.jedis.csc.CacheConfig;
import redis.clients.jedis.csc.CacheFactory;
import redis.clients.jedis.csc.DefaultCache;

/** A client that keeps what it reads until the server says that it has changed. */
public interface CachingClient extends AutoCloseable {
  /** The value of a string, from the cache or the server; null for none. */
  @Nullable String get(String key);

  /** Those of some keys for which this client does not read a value. */
  default List<String> without(String value, Collection<String> keys) {
    return keys.stream().filter(key -> !value.equals(get(key))).toList();
  }

  @Override
  void close();

  /** Jedis's cache. */
  static CachingClient jedis(InetSocketAddress address) {
    return new OfJedis(address, CacheFactory.getCache(CacheConfig.builder().maxSize(1000).build()));
  }

  /** Jedis's cache for a Redis before 7.4, which Jedis refuses otherwise. */
  static CachingClient jedisOfOldRedis(InetSocketAddress address) {
    return new OfJedis(address, new OfAnyServer());
  }

  /** Lettuce's cache. */
  static CachingClient lettuce(InetSocketAddress address) {
    return new OfLettuce(address);
  }

  /** See {@link #jedis}. */
  final class OfJedis implements CachingClient {
    private final InetSocketAddress address;
    private final RedisClient client;

    OfJedis(InetSocketAddress address, Cache cache) {
      this.address = address;
      client =
          RedisClient.builder()
              .hostAndPort(address.getHostString(), address.getPort())
              .clientConfig(
                  DefaultJedisClientConfig.builder()
                      .protocol(RedisProtocol.RESP3)
                      .timeoutMillis(30_000)
                      .build())
              .cache(cache)
              .build();
    }

    @Override
    public @Nullable String get(String key) {
      return client.get(key);
    }

    @Override
    public void close() {
      client.close();
    }

    @Override
    public String toString() {
      return "jedis on " + address;
    }
  }

  /** Jedis trusts servers of version 7.4 and later alone, unless configured otherwise. */
  final class OfAnyServer extends DefaultCache {
    OfAnyServer() {
      super(1000);
    }

    @Override
    public boolean compatibilityMode() {
      return true;
    }
  }

  /** See {@link #lettuce}. */
  @SuppressWarnings("deprecation") // applications still use this cache of Lettuce
  final class OfLettuce implements CachingClient {
    private final InetSocketAddress address;
    private final io.lettuce.core.RedisClient client;
    private final StatefulRedisConnection<String, String> connection;
    private final CacheFrontend<String, String> frontend;

    OfLettuce(InetSocketAddress address) {
      this.address = address;
      client =
          io.lettuce.core.RedisClient.create(
              RedisURI.create(address.getHostString(), address.getPort()));
      client.setOptions(ClientOptions.builder().protocolVersion(ProtocolVersion.RESP3).build());
      connection = client.connect();
      frontend =
          ClientSideCaching.enable(new MarkingCache(), connection, TrackingArgs.Builder.enabled());
    }

    @Override
    public @Nullable String get(String key) {
      return frontend.get(key);
    }

    @Override
    public void close() {
      frontend.close();
      connection.close();
      client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
    }

    @Override
    public String toString() {
      return "lettuce on " + address;
    }
  }

  /**
   * Lettuce stores a reply on the caller's thread, possibly after the invalidation that followed
   * it. So a key is marked while it is read, and its value is stored only if the mark is still
   * there.
   */
  @SuppressWarnings("deprecation") // as in OfLettuce
  final class MarkingCache implements CacheAccessor<String, String> {

    private final Map<String, Optional<String>> values = new ConcurrentHashMap<>();

    @Override
    public @Nullable String get(String key) {
      return values.computeIfAbsent(key, _ -> Optional.empty()).orElse(null);
    }

    @Override
    public void put(String key, String value) {
      values.replace(key, Optional.of(value));
    }

    @Override
    public void evict(String key) {
      values.remove(key);
    }
  }
}
