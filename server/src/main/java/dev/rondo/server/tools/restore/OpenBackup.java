package dev.rondo.server.tools.restore;

import dev.rondo.server.admin.backup.BackupException;
import dev.rondo.server.admin.backup.BackupSet;
import dev.rondo.server.admin.backup.BackupWriter;
import dev.rondo.server.admin.backup.Digests;
import dev.rondo.server.admin.backup.FilePrefix;
import dev.rondo.server.admin.backup.Manifest.FileEntry;
import dev.rondo.server.admin.backup.SavedSettings;
import dev.rondo.storage.background.JobSteps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The contents of a backup whose files are on this machine and have been verified. */
public final class OpenBackup implements AutoCloseable {
  /** Receives the progress of opening a backup. */
  public interface Progress {
    /**
     * Is called after each file.
     *
     * @param activity "fetching" or "verifying"
     */
    void at(String activity, long bytes, long allBytes);
  }

  private final String name;
  private final ScratchDirectory scratch;
  private final List<Path> directories = new ArrayList<>();
  private @Nullable BackupSet source;
  private @Nullable Path latest;
  private @Nullable SavedKeys keys;

  private OpenBackup(String name, Path workDirectory) throws IOException {
    this.name = name;
    this.scratch = new ScratchDirectory(workDirectory);
  }

  /**
   * Fetches all parts, and compares their files with their manifests.
   *
   * @param workDirectory has the downloads until this is closed
   * @throws BackupException which names the first file that is missing or corrupt
   */
  public static OpenBackup of(BackupSet backup, Path workDirectory, Progress progress)
      throws IOException {
    OpenBackup open = new OpenBackup(backup.name(), workDirectory);
    try {
      open.fetch(backup, progress);
      return open;
    } catch (IOException | RuntimeException e) {
      open.close();
      throw e;
    }
  }

  /** The keys in the data directories of stopped nodes, without functions and settings. */
  public static OpenBackup ofData(List<Path> directories, Path workDirectory) throws IOException {
    String name = String.join(" ", directories.stream().map(Path::toString).toList());
    OpenBackup open = new OpenBackup(name, workDirectory);
    open.directories.addAll(directories);
    return open;
  }

  private void fetch(BackupSet backup, Progress progress) throws IOException {
    source = backup;
    List<BackupSet.Part> parts = backup.parts();
    long allBytes = parts.stream().mapToLong(part -> part.manifest().bytes()).sum();
    AtomicLong fetched = new AtomicLong();
    for (BackupSet.Part part : parts) {
      directories.add(
          part.repository()
              .fetch(
                  part,
                  scratch.path(),
                  bytes -> progress.at("fetching", fetched.addAndGet(bytes), allBytes)));
    }
    long verified = 0;
    for (int i = 0; i < parts.size(); i++) {
      for (Map.Entry<String, FileEntry> file : parts.get(i).manifest().files().entrySet()) {
        verify(parts.get(i), file, directories.get(i));
        verified += file.getValue().bytes();
        progress.at("verifying", verified, allBytes);
      }
    }
    latest = directories.get(parts.indexOf(backup.latest()));
  }

  private static void verify(BackupSet.Part part, Map.Entry<String, FileEntry> file, Path directory)
      throws IOException {
    Path path = directory.resolve(file.getKey());
    String damaged = "the backup is damaged: " + part.location() + "/" + file.getKey();
    if (!Files.exists(path)) {
      throw new BackupException(damaged + " is missing");
    }
    if (!matches(path, file.getValue())) {
      part.repository().download(part, file, directory); // the transfer may be at fault
      if (!matches(path, file.getValue())) {
        throw new BackupException(damaged + " is not what was written there");
      }
    }
  }

  private static boolean matches(Path path, FileEntry file) throws IOException {
    return Files.size(path) == file.bytes()
        && Digests.sha256(new FilePrefix(path, file.bytes(), JobSteps.UNLIMITED))
            .equals(file.sha256());
  }

  public String name() {
    return name;
  }

  public int parts() {
    return directories.size();
  }

  /** The keys, which can be read once. */
  public SavedKeys keys() {
    if (keys == null) {
      keys = SavedKeys.open(directories, scratch.path());
    }
    return keys;
  }

  /**
   * Why acknowledged keys may be missing or outdated. Call it after all {@link #keys} were read.
   */
  public List<String> gaps() {
    List<String> gaps = new ArrayList<>();
    if (keys().unreadable() > 0) {
      gaps.add(
          keys().unreadable()
              + " keys cannot be read in the part of some node; they are as other parts have them, or missing");
    }
    BackupSet backup = source;
    if (backup != null) {
      long slots = keys().slotsWithoutQuorum(backup.replicas());
      if (slots > 0 || !backup.coversAllKeys()) {
        gaps.add(
            (slots > 0 ? "%,d slots have".formatted(slots) : "slots may have")
                + " parts of fewer than half of their replicas, so their keys may be missing or outdated");
      }
      backup.summary().flatMap(summary -> summary.shortfall(keys().count())).ifPresent(gaps::add);
    }
    return gaps;
  }

  /** The payload of FUNCTION DUMP; empty for data directories. */
  public Optional<byte[]> functions() throws IOException {
    return latest == null
        ? Optional.empty()
        : Optional.of(Files.readAllBytes(latest.resolve(BackupWriter.FUNCTIONS)));
  }

  /** Empty for data directories, and for a backup of release 0.1.0. */
  public Optional<SavedSettings> settings() throws IOException {
    Path file = latest == null ? null : latest.resolve(SavedSettings.FILE);
    return file == null || !Files.exists(file)
        ? Optional.empty()
        : Optional.of(SavedSettings.decode(Files.readString(file), file.toString()));
  }

  @Override
  public void close() throws IOException {
    try (scratch) {
      if (keys != null) {
        keys.close();
      }
    }
  }
}
