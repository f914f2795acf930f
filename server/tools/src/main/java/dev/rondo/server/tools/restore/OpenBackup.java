package dev.rondo.server.tools.restore;

import dev.rondo.server.admin.backup.BackupException;
import dev.rondo.server.admin.backup.BackupSet;
import dev.rondo.server.admin.backup.BackupWriter;
import dev.rondo.server.admin.backup.Digests;
import dev.rondo.server.admin.backup.FilePrefix;
import dev.rondo.server.admin.backup.Identities;
import dev.rondo.server.admin.backup.Manifest.FileEntry;
import dev.rondo.server.admin.backup.Repository;
import dev.rondo.server.admin.backup.SavedSettings;
import dev.rondo.storage.background.JobSteps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a backup whose files are on this machine and have been verified and decrypted.
 */
public final class OpenBackup implements AutoCloseable {
  /** Receives the progress of opening a backup. */
  public interface Progress {
    /** Is called after each file. */
    void at(long bytes, long allBytes);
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
   * Fetches all parts, compares their files with their manifests, and decrypts them.
   *
   * @param workDirectory has the downloaded and decrypted files until this is closed
   * @throws BackupException which names the first file that is missing or corrupt, or the key that
   *     is needed
   */
  public static OpenBackup of(
      BackupSet backup, Identities identities, Path workDirectory, Progress progress)
      throws IOException {
    OpenBackup open = new OpenBackup(backup.name(), workDirectory);
    try {
      open.fetch(backup, identities, progress);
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

  private void fetch(BackupSet backup, Identities identities, Progress progress)
      throws IOException {
    source = backup;
    List<BackupSet.Part> parts = backup.parts();
    long allBytes = parts.stream().mapToLong(part -> part.manifest().bytes()).sum();
    long bytes = 0;
    for (BackupSet.Part part : parts) {
      boolean isInPlace = !Repository.isUrl(part.location()) && !part.manifest().isEncrypted();
      Path directory = isInPlace ? Path.of(part.location()) : directoryFor(part);
      for (Map.Entry<String, FileEntry> file : part.manifest().files().entrySet()) {
        Path stored = verified(part, file);
        if (part.manifest().isEncrypted()) {
          identities.decrypt(part, file.getKey(), stored, placeOf(directory, file.getKey()));
        } else if (!isInPlace) {
          Files.move(stored, placeOf(directory, file.getKey()));
        }
        bytes += file.getValue().bytes();
        progress.at(bytes, allBytes);
      }
      directories.add(directory);
    }
    latest = directories.get(parts.indexOf(backup.latest()));
  }

  private Path directoryFor(BackupSet.Part part) throws IOException {
    long free = Files.getFileStore(scratch.path()).getUsableSpace();
    if (free < part.manifest().bytes()) {
      throw new BackupException(
          "%s has room for %,d bytes, and the part %s needs %,d; use --work-dir"
              .formatted(scratch.path(), free, part.location(), part.manifest().bytes()));
    }
    return Files.createTempDirectory(scratch.path(), "part");
  }

  /** Creates one level at a time, so that a scratch directory that was deleted at exit stays so. */
  private static Path placeOf(Path directory, String path) throws IOException {
    Path place = directory;
    for (Path name : Path.of(path)) {
      if (!Files.exists(place)) {
        Files.createDirectory(place);
      }
      place = place.resolve(name);
    }
    return place;
  }

  /**
   * Fetches a file a second time before it counts as corrupt, because the transfer may be at fault.
   */
  private Path verified(BackupSet.Part part, Map.Entry<String, FileEntry> file) throws IOException {
    for (int attempt = 0; attempt < 2; attempt++) {
      Path stored = part.repository().fetch(part, file, scratch.path().resolve("download"));
      if (!Files.exists(stored)) {
        throw BackupException.damaged(part, file.getKey(), "is missing");
      }
      if (matches(stored, file.getValue())) {
        return stored;
      }
    }
    throw BackupException.damaged(part, file.getKey(), "is not what was written there");
  }

  private static boolean matches(Path path, FileEntry file) throws IOException {
    return Files.size(path) == file.bytes()
        && Digests.sha256(new FilePrefix(path, file.bytes(), JobSteps.UNLIMITED))
            .equals(file.sha256());
  }

  public String name() {
    return name;
  }

  /** The backup has every write that was acknowledged before; empty for data directories. */
  public Optional<Long> takenMillis() {
    return Optional.ofNullable(source).map(backup -> backup.latest().manifest().takenMillis());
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
