package dev.rondo.server.node;

import dev.rondo.server.admin.backup.BackupException;
import dev.rondo.server.admin.backup.BackupTarget;
import dev.rondo.server.admin.backup.BackupWriter;
import dev.rondo.server.admin.backup.LastBackup;
import dev.rondo.server.admin.backup.NodeBackups;
import dev.rondo.server.admin.backup.Recipients;
import dev.rondo.server.admin.backup.S3Endpoint;
import dev.rondo.server.admin.commands.Checkpoints;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.process.WholeFile;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The two ways to copy a node's data.
 *
 * @param checkpoints for SAVE and BGSAVE
 * @param backups for this node's parts of {@code rondo backup}
 */
record Snapshots(Checkpoints checkpoints, NodeBackups backups, LastBackup lastBackup) {
  static Snapshots open(NodeBase base, BackupSource source) {
    Checkpoints checkpoints =
        new Checkpoints(
            base.directory().resolve("checkpoints"),
            base.store()::checkpoint,
            () -> base.store().statistics().committedRows(),
            base.clock(),
            base.background());
    LastBackup lastBackup = new LastBackup(WholeFile.lastBackup(base.directory()), base.clock());
    ExecutorService threads =
        Executors.newFixedThreadPool(NodeBackups.THREADS, task -> new Thread(task, "rondo-backup"));
    base.resources().add(threads, ExecutorService::shutdownNow);
    NodeBackups backups =
        new NodeBackups(
            target(base.config()),
            new BackupWriter(
                base.directory().resolve("backup.unfinished"),
                source,
                recipients(base.config()),
                base.clock()),
            threads,
            () -> {
              lastBackup.written();
              checkpoints.backedUp();
            });
    return new Snapshots(checkpoints, backups, lastBackup);
  }

  private static Recipients recipients(Config config) {
    try {
      return Recipients.parse(config.get(StorageSettings.BACKUP_RECIPIENTS));
    } catch (BackupException e) {
      throw ConfigException.unusable(
          StorageSettings.BACKUP_RECIPIENTS, String.valueOf(e.getMessage()));
    }
  }

  private static BackupTarget target(Config config) {
    try {
      return new BackupTarget(
          config.get(StorageSettings.BACKUP_DIR),
          new S3Endpoint(
              config.get(StorageSettings.BACKUP_S3_ENDPOINT),
              config.get(StorageSettings.BACKUP_S3_REGION),
              config.get(StorageSettings.BACKUP_S3_CA_CERT_FILE)));
    } catch (BackupException e) {
      throw ConfigException.unusable(StorageSettings.BACKUP_DIR, String.valueOf(e.getMessage()));
    }
  }
}
