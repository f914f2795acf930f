/**
 * Backups of running nodes, and their restoration.
 *
 * <p><b>Writing</b>, on each node: {@link dev.rondo.server.backup.NodeBackups} asks {@link
 * dev.rondo.server.backup.BackupWriter} for a checkpoint of the store (hard links), which is copied
 * to {@code <backup-dir>/<name>/<node>}. Files that the node's last backup has are linked instead.
 * A {@link dev.rondo.server.backup.Manifest} lists all files with their checksums. {@code
 * server/BACKUP.md} specifies the format.
 *
 * <p><b>Reading</b>, on the command line: {@link dev.rondo.server.backup.BackupSet} finds and
 * verifies the parts of a backup, {@link dev.rondo.server.backup.SavedKeys} reads them all in the
 * order of the ring and merges the versions of each key, and {@link
 * dev.rondo.server.backup.Restore} sends live keys to a {@link
 * dev.rondo.server.backup.RestoreTarget} in batches.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.server.backup;

import org.jspecify.annotations.NullMarked;
