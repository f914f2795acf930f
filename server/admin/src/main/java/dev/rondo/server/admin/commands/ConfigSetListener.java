package dev.rondo.server.admin.commands;

import dev.rondo.server.config.Config;
import java.util.List;

/** Completes a CONFIG SET before its reply, for example by sending it to the other nodes. */
@FunctionalInterface
public interface ConfigSetListener {
  /** For a single node: does nothing. */
  ConfigSetListener NONE = (_, done) -> done.run();

  /**
   * Receives the changes that this node has applied.
   *
   * @param done runs, on any thread, when all reachable nodes use them
   */
  void changed(List<Config.Change> changes, Runnable done);
}
