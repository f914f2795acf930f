package dev.rondo.storage;

/** The result of an operation that either succeeds or fails, and has nothing else to report. */
public enum Done {
  DONE
}
