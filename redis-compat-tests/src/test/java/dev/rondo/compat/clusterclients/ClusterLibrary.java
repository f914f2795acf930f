package dev.rondo.compat.clusterclients;

import java.util.List;

/**
 * An application with two clients of one library: one at its defaults, and one that reads from
 * replicas.
 */
interface ClusterLibrary extends AutoCloseable {
  String SCRIPT = "return redis.call('GET', KEYS[1])";

  /** All keys, by SCAN. */
  List<String> scan();

  /** All keys, by KEYS if the library offers that. */
  List<String> keys();

  /** All keys, as the client that reads from replicas finds them. */
  List<String> replicaScan();

  String replicaRead(String key);

  /** Runs {@link #SCRIPT}. */
  String script(String key);

  /** Subscribes to a shard channel. */
  void subscribe(String channel);

  /** Publishes a shard channel's name to it. */
  void publish(String channel);

  /** The messages that have arrived since the last call. */
  List<String> takeMessages();

  @Override
  void close();
}
