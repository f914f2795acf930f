/**
 * Backups of running nodes, and their restoration.
 *
 * <p><b>Writing</b>, on each node: {@link dev.rondo.server.admin.backup.NodeBackups} asks {@link
 * dev.rondo.server.admin.backup.BackupWriter} for a checkpoint of the store (hard links), which is
 * copied to {@code <backup-dir>/<name>/<node>}. Files that the node's last backup has are linked
 * instead. A {@link dev.rondo.server.admin.backup.Manifest} lists all files with their checksums,
 * and {@link dev.rondo.server.admin.backup.OwnedSlots} the slots to restore. {@code
 * server/BACKUP.md} specifies the format.
 *
 * <p><b>Reading</b>, on the command line: {@link dev.rondo.server.admin.backup.BackupSet} finds and
 * verifies the parts of a backup, {@link dev.rondo.server.admin.backup.SavedKeys} reads them all in
 * the order of the ring and merges the versions of each key, and {@link
 * dev.rondo.server.admin.backup.Restore} sends live keys to a {@link
 * dev.rondo.server.admin.backup.RestoreTarget}.
 *
 * <p>In this module it may use {@code bulk} and {@code process}.
 */
@NullMarked
package dev.rondo.server.admin.backup;

import org.jspecify.annotations.NullMarked;
