package dev.rondo.server.session;

import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.Consumer;

/** Records what clients read, so that they can be notified of changes. Thread-safe. */
public interface ReadTracker {
  /** Called before a client reads keys, whatever their database. */
  void reading(Session session, List<byte[]> keys);

  /**
   * Called before a write of a client with NOLOOP is sent to another node.
   *
   * @return receives, once, what the write has changed; nothing if that is not known
   */
  Consumer<List<OwnChange>> writingElsewhere(Session session, List<Key> keys);
}
