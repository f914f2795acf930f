package dev.rondo.storage.entry;

/**
 * Counts what the work of one command gathers in memory: copies of values and elements, and edits.
 * A short request can name a collection that is larger than the heap, so every loop that keeps
 * something for each element reports it here. Each method throws if there is no room.
 */
public interface WorkMemory {
  /** Bound while a command's work runs. Other work has limits of its own. */
  ScopedValue<WorkMemory> OF_THREAD = ScopedValue.newInstance();

  WorkMemory UNCOUNTED = new WorkMemory() {};

  /** The memory of the work that runs on this thread. */
  static WorkMemory current() {
    return OF_THREAD.orElse(UNCOUNTED);
  }

  /** As {@link #keep}, for the work that runs on this thread. */
  static byte[] kept(byte[] copy) {
    return current().keep(copy);
  }

  /** Counts a stored value that an edit writes again, and returns it. */
  static byte[] rewritten(byte[] value) {
    current().addEdit(value.length);
    return value;
  }

  /** Counts the copy of an element that the work keeps, and returns it. */
  default byte[] keep(byte[] copy) {
    addElements(1, copy.length);
    return copy;
  }

  /** Counts a value of this length, before it is loaded. */
  default void addValue(long length) {}

  /** Counts a value of this length that is written whole, but was not part of the request. */
  default void addWritten(long length) {}

  /** Counts elements of this length each, with the objects around them. */
  default void addElements(long count, int length) {}

  /**
   * Counts an edit, with all that applying and replicating it takes.
   *
   * @param length of what the charge of the request may not cover: the key, or a rewritten value
   */
  default void addEdit(int length) {}
}
