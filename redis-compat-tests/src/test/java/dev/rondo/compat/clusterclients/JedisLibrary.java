package dev.rondo.compat.clusterclients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import redis.clients.jedis.BuilderFactory;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.CommandObject;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.JedisShardedPubSub;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisException;

@SuppressWarnings("deprecation") // most applications use JedisCluster
final class JedisLibrary implements ClusterLibrary {
  private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
  private final JedisCluster client;
  private final JedisCluster reader;
  private volatile boolean isClosed;

  JedisLibrary(int port) {
    ConnectionPoolConfig pool = new ConnectionPoolConfig();
    pool.setMaxTotal(-1); // each subscription takes a connection
    HostAndPort seed = new HostAndPort("127.0.0.1", port);
    client = new JedisCluster(seed, pool);
    reader =
        new JedisCluster(
            Set.of(seed),
            DefaultJedisClientConfig.builder().readOnlyForRedisClusterReplicas().build());
  }

  /** Jedis leaves it to the application to subscribe again. */
  private void listen(String channel) {
    while (!isClosed) {
      try {
        client.ssubscribe(
            new JedisShardedPubSub() {
              @Override
              public void onSMessage(String from, String message) {
                messages.add(message);
              }
            },
            channel);
      } catch (JedisException disconnected) {
        LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
      }
    }
  }

  @Override
  public List<String> scan() {
    return List.copyOf(client.scanIteration(100, "*").collect(new ArrayList<>()));
  }

  @Override
  public List<String> keys() {
    return List.copyOf(client.keys("*"));
  }

  @Override
  public List<String> replicaScan() {
    return scan(); // it always includes the replicas
  }

  @Override
  public String replicaRead(String key) {
    return reader.executeCommandToReplica(
        new CommandObject<>(
            new CommandArguments(Protocol.Command.GET).key(key), BuilderFactory.STRING));
  }

  @Override
  public String script(String key) {
    return (String) client.eval(SCRIPT, 1, key);
  }

  @Override
  public void subscribe(String channel) {
    Thread listener = new Thread(() -> listen(channel));
    listener.setDaemon(true);
    listener.start();
  }

  @Override
  public void publish(String channel) {
    client.spublish(channel, channel);
  }

  @Override
  public List<String> takeMessages() {
    List<String> taken = new ArrayList<>();
    messages.drainTo(taken);
    return taken;
  }

  @Override
  public void close() {
    isClosed = true;
    client.close();
    reader.close();
  }
}
