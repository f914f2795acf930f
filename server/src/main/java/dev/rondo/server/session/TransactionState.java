package dev.rondo.server.session;

import java.util.ArrayList;
import java.util.List;

/** The commands queued since MULTI. */
public final class TransactionState {
  /** The memory overhead per argument. */
  private static final int ARGUMENT_BYTES = 24;

  private final List<byte[][]> queue = new ArrayList<>();
  private long queuedBytes;
  private long heldBytes;
  private boolean rejectedOne;
  private boolean writes;

  /**
   * Adds a command that passed the dispatcher's checks. Does nothing after a command was refused,
   * because none will run.
   *
   * @param mayWrite whether the command can change data
   */
  public void add(byte[][] arguments, boolean mayWrite) {
    if (rejectedOne) {
      return;
    }
    queue.add(arguments);
    writes |= mayWrite;
    long bytes = memoryOf(arguments);
    heldBytes += bytes;
    queuedBytes += bytes - (long) ARGUMENT_BYTES * arguments.length;
  }

  /** The commands with their arguments, in the order they came. */
  public List<byte[][]> queue() {
    return queue;
  }

  public int size() {
    return queue.size();
  }

  /** What a command takes in memory while it is queued. */
  public static long memoryOf(byte[][] arguments) {
    long bytes = (long) ARGUMENT_BYTES * arguments.length;
    for (byte[] argument : arguments) {
      bytes += argument.length;
    }
    return bytes;
  }

  /** What all queued commands take in memory: the sum of {@link #memoryOf}. */
  long heldBytes() {
    return heldBytes;
  }

  /** The length of all queued arguments. */
  public long queuedBytes() {
    return queuedBytes;
  }

  /** Whether a queued command can change data. */
  public boolean writes() {
    return writes;
  }

  /** Records that a command was refused, so that EXEC has to refuse all. */
  public void rejectOne() {
    rejectedOne = true;
  }

  /** Whether EXEC answers EXECABORT. */
  public boolean isAborted() {
    return rejectedOne;
  }
}
