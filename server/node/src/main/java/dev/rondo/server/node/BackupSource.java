package dev.rondo.server.node;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replica.Doubts;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.Users;
import dev.rondo.server.admin.backup.BackupException;
import dev.rondo.server.admin.backup.BackupRing;
import dev.rondo.server.admin.backup.BackupWriter;
import dev.rondo.server.admin.backup.Manifest;
import dev.rondo.server.admin.backup.OwnedSlots;
import dev.rondo.server.admin.backup.SavedSettings;
import dev.rondo.server.admin.clustermetadata.NodeMetadata;
import dev.rondo.server.command.scripting.functions.Library;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.redis.rdb.FunctionPayload;
import dev.rondo.storage.Done;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.background.JobSteps;
import dev.rondo.storage.engine.CheckpointMoment;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** What a backup saves of this node. */
record BackupSource(NodeBase base, OtherNodes others, Users users, NodeMetadata nodeMetadata)
    implements BackupWriter.Source {
  /** Far above the time in which a late record is resent. */
  private static final int CONFIRMATION_SECONDS = 30;

  @Override
  public void checkpoint(Path target, CheckpointMoment moment) {
    Doubts doubts = base.replica().doubts();

    CompletableFuture<Done> confirmed = new CompletableFuture<>();
    CheckpointMoment ofConfirmedRows =
        store -> {
          long settlements = doubts.settlements();
          moment.choose(store);
          doubts.awaitAll(
              settlements, Completions.of(confirmed::complete, confirmed::completeExceptionally));
        };
    OwnedSlots.addedTo(
            directory -> base.store().checkpoint(directory, ofConfirmedRows), others::ownedSlots)
        .accept(target);
    try {
      confirmed.orTimeout(CONFIRMATION_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw new BackupException("this node does not know the outcome of some transactions yet", e);
    }
  }

  @Override
  public JobSteps steps() {
    return base.store().budget().of(BackgroundJob.BACKUP).steps();
  }

  @Override
  public byte[] functions() {
    return FunctionPayload.dump(base.data().libraries().all().stream().map(Library::body).toList());
  }

  @Override
  public SavedSettings settings() {

    return SavedSettings.of(users.all().stream().map(User::line).toList(), nodeMetadata.shared());
  }

  @Override
  public Manifest.Origin origin() {
    return others.backupOrigin();
  }

  @Override
  public boolean isRecovering() {
    return others.isRecovering();
  }

  @Override
  public BackupRing ring() {
    return others.backupRing(
        IntStream.range(0, base.config().get(StorageSettings.DATABASES))
            .mapToLong(base.store()::size)
            .sum());
  }
}
