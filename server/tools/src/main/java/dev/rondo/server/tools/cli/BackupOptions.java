package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.backup.BackupException;
import dev.rondo.server.admin.backup.BackupSet;
import dev.rondo.server.admin.backup.Identities;
import dev.rondo.server.tools.restore.OpenBackup;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that choose a backup to read. */
final class BackupOptions {
  /** The exit status after using a backup that lacks something. */
  private static final int INCOMPLETE = 3;

  @Mixin private RepositoryOptions repositories = new RepositoryOptions();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      defaultValue = "",
      description = "Name of the backup. Default: the latest complete one of the whole cluster")
  private String name = "";

  @Option(
      names = "--partial",
      description =
          "Continues even if parts of the backup are missing. Keys may be missing as a result.")
  private boolean partial;

  @Option(
      names = "--identity",
      paramLabel = "FILE",
      description = "File with private keys of age, to decrypt the backup. May be repeated.")
  private List<Path> identityFiles = new ArrayList<>();

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      defaultValue = "${sys:java.io.tmpdir}",
      description =
          "Directory for downloaded and decrypted files. Default: Java's temporary directory")
  private Path workDirectory = Path.of("");

  boolean isGiven() {
    return repositories.isGiven();
  }

  boolean hasName() {
    return !name.isEmpty();
  }

  Path workDirectory() {
    return workDirectory;
  }

  /**
   * Fetches, verifies and decrypts the backup.
   *
   * @param err receives warnings and the progress
   */
  OpenBackup open(PrintWriter err) throws IOException, InterruptedException {
    ProgressLine display = ProgressLine.on(err);
    try {
      return repositories.read(all -> {
        BackupSet backup = choose(all, err);
        requireAllKeys(backup, err);
        if (!identityFiles.isEmpty()
            && !backup.parts().stream().allMatch(part -> part.manifest().isEncrypted())) {
          err.println(
              "rondo: warning: backup " + backup.name() + " has parts that are not encrypted");
        }
        return OpenBackup.of(
            backup,
            Identities.read(identityFiles),
            workDirectory,
            (bytes, allBytes) ->
                display.show(
                    "verifying",
                    (double) bytes / allBytes,
                    "%,d of %,d MB".formatted(bytes >> 20, allBytes >> 20),
                    ""));
      });
    } finally {
      display.end();
    }
  }

  /** Prints what was left out of a backup that has been read, and returns the exit status. */
  static int reportGaps(OpenBackup backup, PrintWriter err) {
    long flushed = backup.keys().flushedElsewhere();
    if (flushed > 0) {
      err.println(
          "rondo: warning: %,d rows were left out, because other nodes had flushed them"
              .formatted(flushed));
    }
    List<String> gaps = backup.gaps();
    gaps.forEach(gap -> err.println("rondo: warning: " + gap));
    return gaps.isEmpty() ? 0 : INCOMPLETE;
  }

  private BackupSet choose(List<BackupSet> all, PrintWriter err) {
    if (all.isEmpty()) {
      throw new BackupException(
          "there is no complete backup in " + repositories + ": no part has a MANIFEST");
    }
    if (!name.isEmpty()) {
      return all.stream()
          .filter(backup -> backup.name().equals(name))
          .findFirst()
          .orElseThrow(() ->
              new BackupException(
                  "there is no backup %s, but %s"
                      .formatted(name, all.stream().map(BackupSet::name).toList())));
    }
    // a damaged backup may have been complete, so it is not passed over
    BackupSet chosen =
        all.stream()
            .filter(backup -> backup.region().isEmpty())
            .filter(backup -> backup.isComplete() || backup.damage().isPresent())
            .findFirst()
            .orElse(all.getFirst());
    if (chosen.region().isPresent()) {
      throw new BackupException(
          "there is no backup of the whole cluster; --name %s chooses one of the data centre %s"
              .formatted(chosen.name(), chosen.region().get()));
    }
    for (BackupSet later : all.subList(0, all.indexOf(chosen))) {
      err.println(
          "rondo: warning: skipping the %s backup %s"
              .formatted(later.region().isPresent() ? "regional" : "incomplete", later.name()));
    }
    return chosen;
  }

  private void requireAllKeys(BackupSet backup, PrintWriter err) {
    if (backup.damage().isPresent()) {
      throw backup.damage().get();
    }
    backup
        .region()
        .ifPresent(region ->
            err.println("rondo: warning: this backup has only the data centre " + region));
    List<String> missing = backup.missingNodes();
    if (missing.isEmpty()) {
      return;
    }
    String what =
        "backup %s has no part of %d nodes of the ring: %s"
            .formatted(backup.name(), missing.size(), String.join(" ", missing));
    if (!backup.coversAllKeys() && !partial) {
      throw new BackupException(
          what + ". Keys may be missing. Name more directories, or use --partial");
    }
    err.println("rondo: warning: " + what);
  }
}
