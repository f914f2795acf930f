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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one node's part of a backup: a checkpoint of its data, its functions, its users and the
 * cluster-wide settings. For one call at a time.
 *
 * <p>Files with rows and bodies never change, so those that the node's previous part has are
 * reused. Files count as equal if name, size and modification time match.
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
  private final InstantSource clock;

  /**
   * @param staging a directory on the disk of the data that exists only while a backup is written
   */
  public BackupWriter(Path staging, Source source, InstantSource clock) {
    this.staging = staging;
    this.source = source;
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
      try (Repository.NewPart part = repository.create(name, origin.node(), full)) {
        Copying copying =
            new Copying(part, full ? null : last(repository, earlier).orElse(null), source.steps());
        copying.all(staging);
        Manifest manifest = new Manifest(name, origin, startedMillis, copying.files);
        part.finish(manifest);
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

  /** A corrupt backup must not prevent the next one. */
  private static Optional<BackupSet.Part> last(Repository repository, List<String> parts)
      throws IOException {
    try {
      return parts.isEmpty() ? Optional.empty() : BackupSet.Part.read(repository, parts.getLast());
    } catch (BackupException e) {
      LOG.warn("no file of the previous backup is reused: {}", e.getMessage());
      return Optional.empty();
    }
  }

  /** Files on their way into a part. */
  private static final class Copying {
    private final Repository.NewPart target;
    private final BackupSet.@Nullable Part previous;
    private final JobSteps steps;
    private final Map<String, FileEntry> files = new TreeMap<>();
    private int copiedFiles;
    private long copiedBytes;

    Copying(Repository.NewPart target, BackupSet.@Nullable Part previous, JobSteps steps) {
      this.steps = steps;
      this.target = target;
      this.previous = previous;
    }

    void all(Path root) throws IOException {
      List<Path> found;
      try (Stream<Path> tree = Files.walk(root)) {
        found = tree.filter(Files::isRegularFile).sorted().toList();
      }
      for (Path file : found) {
        String path = root.relativize(file).toString().replace('\\', '/');
        files.put(path, store(file, path));
        Files.delete(file); // the link would keep a file that the store has deleted meanwhile
      }
    }

    private FileEntry store(Path file, String path) throws IOException {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      long bytes = attributes.size();
      long modifiedNanos = attributes.lastModifiedTime().to(TimeUnit.NANOSECONDS);
      if (previous != null && DiskStore.neverChanges(path)) {
        FileEntry known = previous.manifest().files().get(path);
        if (known != null
            && known.bytes() == bytes
            && known.modifiedNanos() == modifiedNanos
            && target.reuse(previous, path, known)) {
          return known;
        }
      }
      copiedFiles++;
      copiedBytes += bytes;
      return new FileEntry(
          bytes, modifiedNanos, target.copy(new FilePrefix(file, bytes, steps), path));
    }
  }
}
