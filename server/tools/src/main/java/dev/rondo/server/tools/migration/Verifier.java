package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.Server;
import dev.rondo.storage.key.Key;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares a running source with the target. It only reads, and shares no connection with the copy.
 * Not thread-safe.
 */
final class Verifier implements Closeable {
  private static final byte[] EXISTS = "EXISTS".getBytes(UTF_8);

  private final Job job;
  private final Server source;
  private final ValueReader reader;
  private final KeyComparison comparison;

  Verifier(ServerAddress address, Job job) throws IOException {
    this.job = job;
    this.source = Server.openPinned(address);
    this.reader = new ValueReader(source);
    try {
      this.comparison = new KeyComparison(job, source.info());
    } catch (IOException | RuntimeException e) {
      source.close();
      throw e;
    }
  }

  Server source() {
    return source;
  }

  Server target() {
    return comparison.target();
  }

  /** The keys that are not the same in both servers. */
  List<Key> differing(List<Key> keys) throws IOException {
    long[] bytes = {0};
    List<Key> differing =
        comparison.differing(
            keys, receiver -> bytes[0] = reader.read(keys, receiver), job.clock().millis());
    job.pace().sent(bytes[0]); // not earlier: the target must not wait with its replies
    return differing;
  }

  /** The keys that the source does not have. */
  List<Key> missing(List<Key> keys) throws IOException {
    for (Key key : keys) {
      source.send(key, EXISTS, key.bytes());
    }
    source.flush();
    List<Key> missing = new ArrayList<>();
    for (Key key : keys) {
      if (source.read(key).number() == 0) {
        missing.add(key);
      }
    }
    return missing;
  }

  @Override
  public void close() {
    source.close();
    comparison.close();
  }
}
