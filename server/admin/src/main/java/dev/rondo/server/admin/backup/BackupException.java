package dev.rondo.server.admin.backup;

import java.nio.file.FileSystemException;
import org.jspecify.annotations.Nullable;

/** A backup cannot be written, or not be read; the message is for the operator. */
public final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public BackupException(String message) {
    super(message);
  }

  public BackupException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** A file of a part is missing or corrupt. */
  public static BackupException damaged(BackupSet.Part part, String path, String predicate) {
    return new BackupException(
        "the backup is damaged: %s/%s %s".formatted(part.location(), path, predicate));
  }

  /** The message of a file system's failure is often only a path, so its type is added. */
  public static BackupException of(Exception cause) {
    String type =
        cause instanceof FileSystemException ? cause.getClass().getSimpleName() + ": " : "";
    return new BackupException(type + cause.getMessage(), cause);
  }
}
