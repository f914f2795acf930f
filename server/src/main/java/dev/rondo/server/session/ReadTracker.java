package dev.rondo.server.session;

import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.Consumer;

/** Records what clients read, so that they can be notified of changes. Thread-safe. */
public interface ReadTracker {
  /** A client is about to read keys, whatever their database. */
  void reading(Session session, List<byte[]> keys);

  /**
   * A write of a client with NOLOOP is about to be sent to another node.
   *
   * @return receives, once, what the write has changed; nothing if that is not known
   */
  Consumer<List<OwnChange>> writingElsewhere(Session session, List<Key> keys);
}
