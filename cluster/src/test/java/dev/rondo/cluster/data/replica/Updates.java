package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.cluster.data.vectorclock.Versioning;
import dev.rondo.storage.key.Key;

/** Updates of one key, without a store. */
final class Updates {
  static final Key KEY = new Key(0, new byte[] {'k'});

  private Updates() {}

  /** An update without a lease, whose events are not published. */
  static <T> VersionedUpdate<T> weak(Versioning versioning, Update<T> update, long nowMillis) {
    return new VersionedUpdate<>(
        new NewEntries(KEY, versioning, WritePermit.WITHOUT_LEASE, nowMillis),
        update,
        WriteChecks.NONE,
        false,
        false);
  }
}
