package dev.rondo.storage.version;

import dev.rondo.storage.bytes.Murmur3;

/**
 * What clients have removed from a key since its database was flushed, so that an undo does not
 * restore it: {@code cluster/UNDO.md}. The notes are in the row's vector clock, so they are
 * replicated with the write that makes them. They only accumulate, and a merge keeps those of both
 * sides.
 */
public record UndoNotes(VectorClock clock) {
  /** How many removed elements a row lists. */
  public static final int MAX_ELEMENTS = 16;

  private static final long REPLACED = ReservedActors.lasting(1);
  private static final long OVERFLOWN = ReservedActors.lasting(2);
  private static final int FIRST_ELEMENT = 3;

  /** Whether the key was deleted or replaced as a whole. */
  public boolean isReplaced() {
    return has(REPLACED);
  }

  /** Whether more elements were removed than are listed. */
  public boolean isOverflown() {
    return has(OVERFLOWN);
  }

  /** Whether an element is listed as removed. Elements are compared by a hash of 31 bits. */
  public boolean isRemoved(byte[] element) {
    return clock.size() > 1 && has(noteOf(element));
  }

  /** Whether the removal of further elements changes nothing. */
  public boolean isFull() {
    return isReplaced() || isOverflown();
  }

  public UndoNotes replaced() {
    return with(REPLACED);
  }

  public UndoNotes removed(byte[] element) {
    long note = noteOf(element);
    return isFull() || has(note) ? this : with(count() < MAX_ELEMENTS ? note : OVERFLOWN);
  }

  private static long noteOf(byte[] element) {
    int names = Integer.MAX_VALUE - FIRST_ELEMENT;
    return ReservedActors.lasting(FIRST_ELEMENT + Math.floorMod(Murmur3.hash32(element), names));
  }

  private int count() {
    int count = 0;
    for (int i = 0; i < clock.size(); i++) {
      long actor = clock.actor(i);
      count +=
          ReservedActors.isLasting(actor)
                  && !ReservedActors.isRegional(actor)
                  && actor != ReservedActors.DELETION
              ? 1
              : 0;
    }
    return count;
  }

  private boolean has(long note) {
    return clock.indexOf(note) >= 0;
  }

  private UndoNotes with(long note) {
    return has(note) ? this : new UndoNotes(clock.with(note, 1));
  }
}
