package dev.rondo.compat.clusterclients;

import io.lettuce.core.ReadFrom;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import io.lettuce.core.cluster.pubsub.StatefulRedisClusterPubSubConnection;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

final class LettuceLibrary implements ClusterLibrary {
  private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
  private final RedisClusterClient cluster;
  private final RedisAdvancedClusterCommands<String, String> client;
  private final RedisAdvancedClusterCommands<String, String> reader;
  private final StatefulRedisClusterPubSubConnection<String, String> subscriber;

  LettuceLibrary(int port, ReadFrom replicas) {
    cluster = RedisClusterClient.create("redis://127.0.0.1:" + port);
    client = cluster.connect().sync();
    var reading = cluster.connect();
    reading.setReadFrom(replicas);
    reader = reading.sync();
    subscriber = cluster.connectPubSub();
    subscriber.setNodeMessagePropagation(true);
    subscriber.addListener(
        new RedisPubSubAdapter<>() {
          @Override
          public void smessage(String channel, String message) {
            messages.add(message);
          }
        });
  }

  @Override
  public List<String> scan() {
    return ScanIterator.scan(client).stream().toList();
  }

  @Override
  public List<String> keys() {
    return client.keys("*");
  }

  @Override
  public List<String> replicaScan() {
    return ScanIterator.scan(reader).stream().toList();
  }

  @Override
  public String replicaRead(String key) {
    return reader.get(key);
  }

  @Override
  public String script(String key) {
    return client.eval(SCRIPT, ScriptOutputType.VALUE, key);
  }

  @Override
  public void subscribe(String channel) {
    subscriber.sync().ssubscribe(channel);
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
    cluster.shutdown(Duration.ZERO, Duration.ofSeconds(5));
  }
}
