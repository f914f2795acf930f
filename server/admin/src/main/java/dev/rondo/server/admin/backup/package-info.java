/**
 * Backups of running nodes; {@code tools.restore} reads them. {@code server/BACKUP.md} specifies
 * the protocol and the format.
 *
 * <pre>
 *   on each node
 *     NodeBackups      runs the requests of rondo backup
 *       +- SnapshotSteps   makes the checkpoints of all nodes one snapshot
 *       +- BackupWriter    stores a checkpoint as this node's part, with a Manifest
 *            +- Recipients encrypt its files, and Identities decrypt them in the tools
 *       +- BackupRetention deletes old backups
 *   on nodes and in the tools
 *     Repository       a directory, or S3-compatible storage
 *     BackupSet        the parts and the BackupSummary of one backup
 * </pre>
 *
 * <p>In this module it may use {@code json} and {@code process}.
 */
@NullMarked
package dev.rondo.server.admin.backup;

import org.jspecify.annotations.NullMarked;
