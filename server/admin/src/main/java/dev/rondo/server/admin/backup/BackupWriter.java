package dev.rondo.server.admin.backup;

import dev.rondo.server.admin.backup.Manifest.FileEntry;
import dev.rondo.server.admin.backup.Manifest.Origin;
import dev.rondo.storage.background.JobSteps;
import dev.rondo.storage.engine.CheckpointMoment;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one node's part of a backup: a checkpoint of its data, its functions, its users and the
 * cluster-wide settings. For one call at a time.
 *
 * <p>Files with rows and bodies never change, so those that the node's previous part has are
 * reused. Files count as equal if name, size and modification time match, and both parts have the
 * same recipients.
 */
public final class BackupWriter {
  /** The file with the node's functions, as FUNCTION DUMP gives them. */
  public static final String FUNCTIONS = "FUNCTIONS";

  private static final Logger LOG = LoggerFactory.getLogger(BackupWriter.class);

  /** The node that is backed up. */
  public interface Source {
    /** See {@link DiskStore#checkpoint(Path, CheckpointMoment)}. */
    void checkpoint(Path target, CheckpointMoment moment);

    /** The payload of FUNCTION DUMP. */
    byte[] functions();

    SavedSettings settings();

    Origin origin();

    BackupRing ring();

    /** Whether its disk may have gone back in time, so that its rows count for no quorum. */
    boolean isRecovering();

    /** Begins the copying on the calling thread. */
    default JobSteps steps() {
      return JobSteps.UNLIMITED;
    }
  }

  /**
   * What was written.
   *
   * @param location of the part
   * @param node the id of this node
   * @param files how many files belong to it
   * @param bytes their size
   * @param copiedFiles how many of them were not reused from the previous part
   * @param copiedBytes the size of those
   */
  public record Written(
      String location,
      String node,
      int files,
      long bytes,
      int copiedFiles,
      long copiedBytes,
      long tookMillis) {}

  private final Path staging;
  private final Source source;
  private final Recipients recipients;
  private final InstantSource clock;

  /**
   * The files that attempts have stored since the last finished part. No manifest lists them, and
   * encrypting one again gives another checksum.
   */
  private final Map<String, FileEntry> unlisted = new HashMap<>();

  /**
   * @param staging a directory on the disk of the data that exists only while a backup is written
   */
  public BackupWriter(Path staging, Source source, Recipients recipients, InstantSource clock) {
    this.staging = staging;
    this.source = source;
    this.recipients = recipients;
    this.clock = clock;
  }

  Source source() {
    return source;
  }

  /**
   * Writes a part, which then exists as a whole or not at all.
   *
   * @param full whether to copy all files although the previous part has them
   */
  Written write(Repository repository, String name, CheckpointMoment moment, boolean full)
      throws IOException {
    long startedMillis = clock.millis();
    Origin origin = source.origin();
    String location = repository.locationOf(name) + "/" + origin.node();
    Directories.delete(staging);
    try {
      // the repository is used only afterwards, because other nodes wait for this one's moment
      source.checkpoint(staging, moment);
      Files.write(staging.resolve(FUNCTIONS), source.functions());
      Files.writeString(staging.resolve(SavedSettings.FILE), source.settings().encode());
      List<String> earlier = repository.partsOf(origin.node());
      if (earlier.contains(location)) {
        throw new BackupException("there is a backup in " + location + " already");
      }
      if (recipients.equals(Recipients.UNSET)
          && Repository.isUrl(location)
          && !hasPlainPart(repository)) {
        throw new BackupException(
            "a new location in an object store needs the setting backup-recipients: a public key"
                + " of age, or none for backups that are not encrypted");
      }
      try (Repository.NewPart part = repository.create(name, origin.node(), full)) {
        Optional<BackupSet.Part> previous =
            full || earlier.isEmpty() ? Optional.empty() : intact(repository, earlier.getLast());
        Copying copying =
            new Copying(
                part,
                previous
                    .filter(it -> it.manifest().recipients().equals(recipients.keys()))
                    .orElse(null));
        copying.all();
        Manifest manifest =
            new Manifest(name, origin, startedMillis, recipients.keys(), copying.files);
        part.finish(manifest);
        unlisted.clear();
        return new Written(
            location,
            origin.node(),
            manifest.files().size(),
            manifest.bytes(),
            copying.copiedFiles,
            copying.copiedBytes,
            clock.millis() - startedMillis);
      }
    } finally {
      Directories.delete(staging);
    }
  }

  private static boolean hasPlainPart(Repository repository) throws IOException {
    for (String location : repository.parts().reversed()) {
      if (intact(repository, location).filter(it -> !it.manifest().isEncrypted()).isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** A corrupt backup must not prevent the next one. */
  private static Optional<BackupSet.Part> intact(Repository repository, String location)
      throws IOException {
    try {
      return BackupSet.Part.read(repository, location);
    } catch (BackupException e) {
      LOG.warn("an earlier backup is ignored: {}", e.getMessage());
      return Optional.empty();
    }
  }

  /** Files on their way into a part. */
  private final class Copying {
    private final Repository.NewPart target;
    private final BackupSet.@Nullable Part previous;
    private final JobSteps steps = source.steps();
    private final Map<String, FileEntry> files = new TreeMap<>();
    private int copiedFiles;
    private long copiedBytes;

    Copying(Repository.NewPart target, BackupSet.@Nullable Part previous) {
      this.target = target;
      this.previous = previous;
    }

    void all() throws IOException {
      List<Path> found;
      try (Stream<Path> tree = Files.walk(staging)) {
        found = tree.filter(Files::isRegularFile).sorted().toList();
      }
      unlisted.keySet().removeIf(path -> Files.notExists(staging.resolve(path)));
      for (Path file : found) {
        String path = staging.relativize(file).toString().replace('\\', '/');
        files.put(path, store(file, path));
        Files.delete(file); // the link would keep a file that the store has deleted meanwhile
      }
    }

    private FileEntry store(Path file, String path) throws IOException {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      long bytes = attributes.size();
      long modifiedNanos = attributes.lastModifiedTime().to(TimeUnit.NANOSECONDS);
      Predicate<FileEntry> isSame =
          known ->
              DiskStore.neverChanges(path)
                  && known.plainBytes() == bytes
                  && known.modifiedNanos() == modifiedNanos;
      if (previous != null) {
        FileEntry known = previous.manifest().files().get(path);
        if (known != null && isSame.test(known) && target.reuse(previous, path, known)) {
          return known;
        }
      }
      FileEntry stored = unlisted.get(path);
      if (stored == null || !isSame.test(stored) || !target.has(stored)) {
        stored = copy(new FilePrefix(file, bytes, steps), modifiedNanos, path);
        unlisted.put(path, stored);
      }
      copiedFiles++;
      copiedBytes += stored.bytes();
      return stored;
    }

    /** An upload needs the size and the checksums first, so a file is encrypted in advance. */
    private FileEntry copy(FilePrefix plain, long modifiedNanos, String path) throws IOException {
      Path encrypted = staging.resolve("ENCRYPTED");
      FilePrefix stored = plain;
      if (!recipients.keys().isEmpty()) {
        recipients.encrypt(plain, encrypted);
        stored = new FilePrefix(encrypted, Files.size(encrypted), steps);
      }
      String sha256 = target.copy(stored, path);
      Files.deleteIfExists(encrypted);
      return new FileEntry(stored.bytes(), plain.bytes(), modifiedNanos, sha256);
    }
  }
}
