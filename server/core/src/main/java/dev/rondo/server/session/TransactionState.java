package dev.rondo.server.session;

import java.util.ArrayList;
import java.util.List;

/** The commands queued since MULTI. */
public final class TransactionState {

  private final List<byte[][]> queue = new ArrayList<>();
  private long queuedBytes;
  private int size;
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
    size++;
    for (byte[] argument : arguments) {
      queuedBytes += argument.length;
    }
  }

  /** The commands with their arguments, in the order they came. */
  public List<byte[][]> queue() {
    return queue;
  }

  public int size() {
    return size;
  }

  /** The length of all queued arguments. */
  public long queuedBytes() {
    return queuedBytes;
  }

  /** Whether a queued command can change data. */
  public boolean writes() {
    return writes;
  }

  /** Records that a command was refused, so that EXEC has to refuse all, and drops the queue. */
  public void rejectOne() {
    rejectedOne = true;
    queue.clear();
  }

  /** Whether EXEC answers EXECABORT. */
  public boolean isAborted() {
    return rejectedOne;
  }
}
