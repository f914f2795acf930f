package dev.rondo.server.node;

import dev.rondo.server.admin.backup.BackupWriter;
import dev.rondo.server.admin.backup.LastBackup;
import dev.rondo.server.admin.backup.NodeBackups;
import dev.rondo.server.admin.backup.OwnedSlots;
import dev.rondo.server.command.admin.Checkpoints;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.feature.functions.Libraries;
import dev.rondo.server.feature.functions.Library;
import dev.rondo.server.redis.rdb.FunctionPayload;
import dev.rondo.server.support.process.WholeFile;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The two ways to copy a node's data.
 *
 * @param checkpoints for SAVE and BGSAVE
 * @param backups for this node's parts of {@code rondo backup}
 */
record Snapshots(Checkpoints checkpoints, NodeBackups backups, LastBackup lastBackup) {
  static Snapshots open(NodeBase base, OtherNodes others) {
    Libraries libraries = base.data().libraries();
    BackupWriter writer =
        new BackupWriter(
            base.directory().resolve("backup.unfinished"),
            OwnedSlots.addedTo(base.store()::checkpoint, others::ownedSlots),
            () -> FunctionPayload.dump(libraries.all().stream().map(Library::body).toList()),
            base.clock());
    ExecutorService thread =
        Executors.newSingleThreadExecutor(task -> new Thread(task, "rondo-backup"));
    base.resources().add(thread, ExecutorService::shutdownNow);
    NodeBackups backups =
        new NodeBackups(
            base.config().get(StorageSettings.BACKUP_DIR), writer, others::backupOrigin, thread);
    LastBackup lastBackup = new LastBackup(WholeFile.lastBackup(base.directory()), base.clock());
    backups.whenWritten(lastBackup::written);
    return new Snapshots(
        new Checkpoints(
            base.directory().resolve("checkpoints"),
            base.store()::checkpoint,
            base.clock(),
            base.background()),
        backups,
        lastBackup);
  }
}
