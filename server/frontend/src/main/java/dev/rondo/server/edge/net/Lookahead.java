package dev.rondo.server.edge.net;

import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Collects the commands that an event loop has decoded, and prefetches their rows before it runs
 * them. So their CPU cache misses overlap. They run when there are enough of them, or when the loop
 * has read all sockets. Used only on its event loop.
 */
final class Lookahead {

  /** The most commands in a group. A long group also keeps its code in the CPU cache. */
  static final int MAX_COMMANDS = 64;

  /** Limits a group, so that its values are still in the CPU cache when they are stored. */
  private static final int MAX_BYTES = 32 << 10;

  private final Keyspace keyspace;
  private final Executor afterReading;
  private final Runnable last = this::runLast;
  private final Queue<ConnectionInput> inputs = new ArrayDeque<>();

  /** A new list for each run: the garbage collector makes a store into an old object cost more. */
  private List<Key> keys = new ArrayList<>();

  private long bytes;
  private boolean withContents;
  private boolean isScheduled;

  /**
   * @param afterReading runs a task when the event loop has read its sockets
   */
  Lookahead(Keyspace keyspace, Executor afterReading) {
    this.keyspace = keyspace;
    this.afterReading = afterReading;
  }

  /**
   * Notes a decoded command; its input is resumed soon.
   *
   * @return false if it is time to {@link #run}
   */
  boolean add(ConnectionInput input, Key key, Command command) {
    keys.add(key);
    bytes += command.sizeBytes();
    withContents |= command.spec().group() != CommandGroup.GENERIC;
    if (input.awaitLookahead()) {
      inputs.add(input);
    }
    if (!isScheduled) {
      isScheduled = true;
      afterReading.execute(last);
    }
    return keys.size() < MAX_COMMANDS && bytes < MAX_BYTES;
  }

  private void runLast() {
    isScheduled = false;
    run();
  }

  /** Runs the commands of all inputs that are not decoding. */
  void run() {
    if (keys.size() > 1) {
      keyspace.prefetch(keys, withContents);
    }
    if (!keys.isEmpty()) {
      keys = new ArrayList<>(keys.size());
    }
    bytes = 0;
    withContents = false;
    for (int left = inputs.size(); left > 0 && !inputs.isEmpty(); left--) {
      inputs.remove().lookaheadEnded();
    }
  }
}
