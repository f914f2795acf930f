package dev.rondo.server.tools.migration;

import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.List;

/**
 * Copies the keys of one server, or of a file. It runs in one thread; any thread may read its
 * progress or finish it.
 */
interface MigrationTask {
  /**
   * Copies until {@link #finish} was called and nothing is left to do.
   *
   * @return keys that differ although they no longer change
   * @throws IOException when a server refuses, or is unreachable for too long
   */
  List<Key> run() throws IOException, InterruptedException;

  /** Ends the migration once the target has caught up. */
  void finish();

  /** The current progress. */
  Progress progress();

  /** What the user should know while it runs; empty if there is nothing. */
  String warning();
}
