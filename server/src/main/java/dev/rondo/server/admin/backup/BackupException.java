package dev.rondo.server.admin.backup;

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
}
