package dev.rondo.storage;

import dev.rondo.storage.key.Key;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** A failure of a store; {@link #kind} says what a caller can do about it. */
public final class StoreException extends RuntimeException implements WriteOutcome.Carrier {
  private static final long serialVersionUID = 1L;

  /** The kinds of failure. */
  public enum Kind {
    /** Another process has the data directory open. */
    LOCKED,
    /** A row or file cannot be decoded. */
    CORRUPT,
    /** One row cannot be read, {@link #key} names it; nothing was done. All others can be read. */
    UNREADABLE,
    /** Nothing was written because the disk is nearly full; reads and deletes still work. */
    DISK_FULL,
    /** Nothing was done because the entry would exceed the maximum size. */
    TOO_LARGE,
    /** Nothing was done because too many operations wait for the disk. */
    OVERLOADED,
    /** Writing to the disk failed: the data may be lost, and no more is accepted. */
    IO,
    /** The store was closed. */
    CLOSED
  }

  private final Kind kind;
  private final transient @Nullable Key key;

  private StoreException(Kind kind, String message, @Nullable Throwable cause) {
    this(kind, message, cause, null);
  }

  private StoreException(Kind kind, String message, @Nullable Throwable cause, @Nullable Key key) {
    super(message, cause);
    this.kind = kind;
    this.key = key;
  }

  /** The kind of this failure. */
  public Kind kind() {
    return kind;
  }

  @Override
  public WriteOutcome outcome() {
    return switch (kind) {
      case UNREADABLE, DISK_FULL, TOO_LARGE, OVERLOADED -> WriteOutcome.NOT_APPLIED;
      case LOCKED, CORRUPT, IO, CLOSED -> WriteOutcome.UNKNOWN;
    };
  }

  /** The row that is {@link Kind#UNREADABLE}; null with other kinds. */
  public @Nullable Key key() {
    return key;
  }

  public static StoreException locked(String message, Throwable cause) {
    return new StoreException(Kind.LOCKED, message, cause);
  }

  public static StoreException corrupt(String message) {
    return new StoreException(Kind.CORRUPT, message, null);
  }

  public static StoreException unreadable(Key key) {
    return new StoreException(
        Kind.UNREADABLE, "what is stored under this key is damaged", null, key);
  }

  public static StoreException diskFull(String message) {
    return new StoreException(Kind.DISK_FULL, message, null);
  }

  public static StoreException tooLarge(String message) {
    return new StoreException(Kind.TOO_LARGE, message, null);
  }

  public static StoreException overloaded(String message) {
    return new StoreException(Kind.OVERLOADED, message, null);
  }

  public static StoreException io(String message, Throwable cause) {
    return new StoreException(Kind.IO, message, cause);
  }

  /**
   * A failed operation on files, with its reason.
   *
   * @param action completes "cannot ..."
   */
  public static StoreException cannot(String action, Exception cause) {
    // for the most common errors, Java's message is only the path
    String reason = "";
    if (cause instanceof AccessDeniedException) {
      reason = ": Permission denied";
    } else if (cause instanceof NoSuchFileException) {
      reason = ": No such file or directory";
    } else if (cause instanceof FileAlreadyExistsException) {
      reason = ": File exists";
    }
    return io("cannot " + action + ": " + cause.getMessage() + reason, cause);
  }

  public static StoreException closed() {
    return new StoreException(Kind.CLOSED, "the store is closed", null);
  }
}
