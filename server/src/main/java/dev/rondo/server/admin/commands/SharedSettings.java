package dev.rondo.server.admin.commands;

import dev.rondo.server.config.Config;
import java.util.List;

/** Sends the settings that belong to the whole cluster to the other nodes. */
@FunctionalInterface
public interface SharedSettings {
  /** For a single node: does nothing. */
  SharedSettings NONE = (changes, done) -> done.run();

  /**
   * Sends changes by CONFIG SET to the other nodes.
   *
   * @param done runs, on any thread, when all reachable nodes use them
   */
  void changed(List<Config.Change> changes, Runnable done);
}
