package dev.rondo.compat.clusterclients;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.redisson.Redisson;
import org.redisson.api.RScript;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** Redisson reads from replicas by default, and lists keys only by SCAN. */
final class RedissonLibrary implements ClusterLibrary {
  private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
  private final RedissonClient client;

  RedissonLibrary(int port) {
    Config config = new Config().setCodec(StringCodec.INSTANCE).setNettyThreads(2);
    config.useClusterServers().addNodeAddress("redis://127.0.0.1:" + port);
    client = Redisson.create(config);
  }

  @Override
  public List<String> scan() {
    return client.getKeys().getKeysStream().toList();
  }

  @Override
  public List<String> keys() {
    return scan();
  }

  @Override
  public List<String> replicaScan() {
    return scan();
  }

  @Override
  public String replicaRead(String key) {
    return client.<String>getBucket(key).get();
  }

  @Override
  public String script(String key) {
    return client
        .getScript()
        .eval(key, RScript.Mode.READ_WRITE, SCRIPT, RScript.ReturnType.VALUE, List.of(key));
  }

  @Override
  public void subscribe(String channel) {
    client
        .getShardedTopic(channel)
        .addListener(String.class, (_, message) -> messages.add(message));
  }

  @Override
  public void publish(String channel) {
    client.getShardedTopic(channel).publish(channel);
  }

  @Override
  public List<String> takeMessages() {
    List<String> taken = new ArrayList<>();
    messages.drainTo(taken);
    return taken;
  }

  @Override
  public void close() {
    client.shutdown();
  }
}
