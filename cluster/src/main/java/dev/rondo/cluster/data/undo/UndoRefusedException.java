package dev.rondo.cluster.data.undo;

/** A flush cannot be undone as requested, and a retry does not help. */
public final class UndoRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UndoRefusedException(String reason) {
    super(reason, null, false, false);
  }
}
