package dev.rondo.server.node;

import dev.rondo.cluster.StateFile;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether all members of the cluster have the commands of Redis 8. The answer is kept in a file,
 * because a node that has just started does not know the others yet, and must not take commands
 * away from its clients. Thread-safe.
 */
final class Upgrade {
  private static final Logger LOG = LoggerFactory.getLogger(Upgrade.class);

  /** After this many ticks, gossip has shown all members what this one has seen. */
  static final int TICKS_TO_SPREAD = 8;

  private static final byte[] COMPLETE = {1};
  private static final byte[] INCOMPLETE = {0};

  private final StateFile file;
  private boolean isSavedAsComplete;
  private volatile boolean isComplete;
  private volatile int ticksUntilSpread;

  /**
   * @param isNew whether the node has never been in a ring; it then expects no older members
   */
  Upgrade(StateFile file, boolean isNew) {
    this.file = file;
    this.isSavedAsComplete = Arrays.equals(file.load(), COMPLETE);
    this.isComplete = isSavedAsComplete || isNew;
  }

  /** Whether the commands may be used. */
  boolean isComplete() {
    return isComplete;
  }

  /** Whether the other members know that, too, so that clients may learn it from the version. */
  boolean isKnownToAll() {
    return isComplete && ticksUntilSpread == 0;
  }

  /**
   * To be called a few times a second, by one thread.
   *
   * @param areUpgraded whether all members that this node knows have the commands
   * @param knowsAll whether all nodes of the ring are among these
   */
  synchronized void tick(boolean areUpgraded, boolean knowsAll) {
    if (!areUpgraded) {
      isComplete = false;
    } else if (!isComplete && knowsAll) {
      ticksUntilSpread = TICKS_TO_SPREAD;
      isComplete = true;
    } else if (ticksUntilSpread > 0) {
      ticksUntilSpread = ticksUntilSpread - 1;
    }
    if (isSavedAsComplete != isComplete) {
      save();
    }
  }

  private void save() {
    isSavedAsComplete = isComplete;
    try {
      file.save(isComplete ? COMPLETE : INCOMPLETE);
    } catch (UncheckedIOException e) {
      LOG.warn("the next start will not know whether all nodes are upgraded", e);
    }
  }
}
