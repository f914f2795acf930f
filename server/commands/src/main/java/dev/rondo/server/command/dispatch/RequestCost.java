package dev.rondo.server.command.dispatch;

import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.session.ClientMemory;

/**
 * Estimates the most heap memory that a command takes between its arrival and its reply.
 *
 * <p>Each argument exists twice: as it was received, and in the form in which it is stored or sent.
 * The constants are the objects around it. {@code MemoryLimitsTest} runs the largest requests that
 * they admit. What the command's work gathers is known only when it runs, and has a {@link
 * dev.rondo.server.command.WorkCharge}.
 */
public final class RequestCost {
  /** An array's header, and an element of the reply. */
  private static final long ARGUMENT_BYTES = 96;

  /** A key's lock, its rows before and after, and its record in the log. */
  private static final long KEY_BYTES = 576;

  /** In a cluster also its write intent, and the messages to its replicas. */
  private static final long CLUSTER_KEY_BYTES = 2048;

  /**
   * The most keys of a blocking command that is not charged for the work on them. That takes a
   * moment, but the charge would last for the whole wait.
   */
  private static final int QUEUES_OF_A_WORKER = 64;

  /** Up to this size, a request has no further copies that matter. */
  private static final long SHORT_BYTES = 64 << 10;

  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /**
   * What the long requests of a single node may have together. After its reply a value waits for
   * the table, in two forms, and the node needs 64 MB for itself.
   */
  private static final long LONG_BYTES = Math.max(HEAP_BYTES - (64 << 20), HEAP_BYTES / 2) / 4;

  /** In a cluster, messages and retries copy a value up to six times, also on its replicas. */
  private static final long LONG_BYTES_IN_CLUSTER = HEAP_BYTES / 12;

  /** How often the bytes of a long request count, so that the account enforces these two. */
  private final double longCopies;

  private final ClientMemory memory;
  private final long keyBytes;

  public RequestCost(ClientMemory memory, boolean inCluster) {
    this.memory = memory;
    double copies = (double) memory.maxBytes() / (inCluster ? LONG_BYTES_IN_CLUSTER : LONG_BYTES);
    this.longCopies = Math.clamp(copies, 2, 6);
    this.keyBytes = inCluster ? CLUSTER_KEY_BYTES : KEY_BYTES;
  }

  /** The cost of a command that has no prefix such as AT, in bytes. */
  public long of(Command command, int database) {
    long bytes = dataBytes(command) + ARGUMENT_BYTES * command.arguments().length;
    // finding the keys takes memory, too
    if (bytes > memory.maxBytes()) {
      return bytes;
    }
    long keys = command.keyCount(database);
    return keys <= QUEUES_OF_A_WORKER && command.is(CommandFlag.BLOCKING)
        ? bytes
        : bytes + keyBytes * keys;
  }

  /** The least cost of a request of which only the length is known. */
  public long ofSkipped(long bytes) {
    return (long) (longCopies * bytes);
  }

  private long dataBytes(Command command) {
    if (command.sizeBytes() <= SHORT_BYTES) {
      return 2 * command.sizeBytes();
    }
    long bytes = (long) (longCopies * command.sizeBytes());
    for (byte[] argument : command.arguments()) {
      bytes += memory.bytesOfArray(argument.length) - argument.length;
    }
    return bytes;
  }
}
