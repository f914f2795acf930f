/**
 * Backups of running nodes, and their restoration. {@code server/BACKUP.md} specifies the protocol
 * and the format.
 *
 * <pre>
 *   on each node
 *     NodeBackups      runs the requests of rondo backup
 *       +- SnapshotSteps   makes the checkpoints of all nodes one snapshot
 *       +- BackupWriter    stores a checkpoint as this node's part, with a Manifest
 *       +- Retention       deletes old backups
 *   on both sides
 *     Repository       a directory, or S3-compatible storage
 *     BackupSet        the parts and the Summary of one backup
 *   on the command line
 *     OpenBackup       fetches and verifies the parts
 *       +- SavedKeys       merges the versions of each key, and finishes transactions
 *     Restore          sends live keys to a RestoreTarget
 * </pre>
 *
 * <p>In this module it may use {@code bulk}, {@code json} and {@code process}.
 */
@NullMarked
package dev.rondo.server.admin.backup;

import org.jspecify.annotations.NullMarked;
