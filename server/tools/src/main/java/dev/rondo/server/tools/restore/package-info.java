/**
 * Reads backups; {@code server/BACKUP.md} specifies their format. {@code OpenBackup} fetches and
 * verifies the parts. {@code SavedKeys} merges the versions of each key and finishes transactions,
 * and {@code Restore} sends the live keys to a {@code RestoreTarget}.
 *
 * <p>In this module it may use {@code backup} and {@code client}.
 */
@NullMarked
package dev.rondo.server.tools.restore;

import org.jspecify.annotations.NullMarked;
