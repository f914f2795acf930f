package dev.rondo.server.admin.backup;

import java.nio.file.Path;

/**
 * Where a node may write backups.
 *
 * @param root the setting {@code backup-dir}: a directory or an {@code s3://} URL; empty for none
 */
public record BackupTarget(String root, S3Endpoint endpoint) {
  /** Throws a {@link BackupException} if the root is a malformed URL. */
  public BackupTarget {
    if (S3Location.isOne(root)) {
      var _ = S3Location.parse(root);
    }
  }

  /**
   * The location of a repository at or below the root.
   *
   * @param directory absolute, or relative to the root; empty for the root
   * @throws BackupException if it is elsewhere
   */
  String resolve(String directory) {
    if (root.isEmpty()) {
      throw new BackupException("this node writes no backups: its setting backup-dir is empty");
    }
    if (S3Location.isOne(root)) {
      String allowed = S3Location.parse(root).toString();
      String location =
          S3Location.parse(S3Location.isOne(directory) ? directory : allowed + directory)
              .toString();
      return requireBelow(location.startsWith(allowed), allowed, location);
    }
    Path allowed = Path.of(root).toAbsolutePath().normalize();
    Path location = allowed.resolve(directory).normalize();
    return requireBelow(
        location.startsWith(allowed) && !S3Location.isOne(directory), allowed, location);
  }

  private static String requireBelow(boolean isBelow, Object allowed, Object location) {
    if (!isBelow) {
      throw new BackupException(
          "backups of this node go to " + allowed + " or below, as its setting backup-dir says");
    }
    return location.toString();
  }
}
