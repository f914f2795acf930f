package dev.rondo.server.admin.backup;

import dev.rondo.server.admin.backup.Manifest.FileEntry;
import dev.rondo.server.admin.backup.Manifest.Origin;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.files.Directories;
import dev.rondo.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes one node's part of a backup: a checkpoint of its data, and its functions. For one call at
 * a time.
 *
 * <p>Files with rows and bodies never change, so a file that the node's last backup has is
 * hard-linked to it, or copied if the file system has no links. Files count as equal if name, size
 * and modification time match.
 */
public final class BackupWriter {
  /** The file with the node's functions, as FUNCTION DUMP gives them. */
  static final String FUNCTIONS = "FUNCTIONS";

  private static final String UNFINISHED = ".unfinished";

  private final Path staging;
  private final Consumer<Path> checkpoint;
  private final Supplier<byte[]> functions;
  private final InstantSource clock;

  /**
   * What was written.
   *
   * @param directory where it is
   * @param files how many files belong to it
   * @param bytes their size
   * @param copiedFiles how many of them were copied; the others are links
   * @param copiedBytes the size of those
   * @param tookMillis how long it took
   */
  public record Written(
      Path directory, int files, long bytes, int copiedFiles, long copiedBytes, long tookMillis) {}

  /**
   * @param staging a directory on the disk of the data that exists only while a backup is written
   * @param checkpoint writes a copy of the data into a directory that does not exist yet, see
   *     {@link dev.rondo.storage.store.Store#checkpoint}
   * @param functions gives the payload of FUNCTION DUMP
   */
  public BackupWriter(
      Path staging, Consumer<Path> checkpoint, Supplier<byte[]> functions, InstantSource clock) {
    this.staging = staging;
    this.checkpoint = checkpoint;
    this.functions = functions;
    this.clock = clock;
  }

  /**
   * Writes a part, to {@code <base>/<name>/<node>}; it exists as a whole or not at all.
   *
   * @param full whether to copy all files although the last backup has them
   * @param keep how many backups of this node to keep below the base, this one included: older ones
   *     are deleted; 0 to delete none
   * @throws BackupException when it cannot be written
   */
  public Written write(Path base, String name, Origin origin, boolean full, int keep) {
    try {
      return writePart(base, name, origin, full, keep);
    } catch (IOException e) {
      throw new BackupException("cannot write a backup to " + base + ": " + reason(e), e);
    }
  }

  private static String reason(IOException e) {
    return e.getClass().getSimpleName() + ": " + e.getMessage();
  }

  private Written writePart(Path base, String name, Origin origin, boolean full, int keep)
      throws IOException {
    long startedMillis = clock.millis();
    Path target = base.resolve(name).resolve(origin.node());
    if (Files.exists(target)) {
      throw new BackupException("there is a backup in " + target + " already");
    }
    Path unfinished = target.resolveSibling(origin.node() + UNFINISHED);
    Directories.delete(unfinished);
    Directories.delete(staging);
    try {
      createPrivate(unfinished);
      Copying copying =
          new Copying(unfinished, full ? Optional.empty() : lastPart(base, origin.node()));
      checkpoint.accept(staging);
      copying.all(staging);
      copying.add(FUNCTIONS, functions.get(), startedMillis);
      Manifest manifest = new Manifest(name, origin, startedMillis, copying.files);
      DurableFiles.write(
          unfinished.resolve(Manifest.FILE), manifest.encode().getBytes(StandardCharsets.UTF_8));
      DurableFiles.forceDirectories(unfinished);
      DurableFiles.move(unfinished, target);
      deleteOld(base, origin.node(), keep);
      return new Written(
          target,
          manifest.files().size(),
          manifest.bytes(),
          copying.copiedFiles,
          copying.copiedBytes,
          clock.millis() - startedMillis);
    } finally {
      Directories.delete(staging);
      Directories.delete(unfinished);
    }
  }

  /** Sessions are secrets: only the node's user may look into the directory. */
  private static void createPrivate(Path directory) throws IOException {
    boolean posix = directory.getFileSystem().supportedFileAttributeViews().contains("posix");
    if (posix) {
      DurableFiles.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } else {
      DurableFiles.createDirectories(directory);
    }
  }

  /** The node's latest part below a directory. */
  private static Optional<Path> lastPart(Path base, String node) throws IOException {
    List<Path> parts = parts(base, node);
    return parts.isEmpty() ? Optional.empty() : Optional.of(parts.get(parts.size() - 1));
  }

  /** The node's complete parts, the oldest first. */
  private static List<Path> parts(Path base, String node) throws IOException {
    try (Stream<Path> backups = Files.list(base)) {
      return backups
          .filter(backup -> BackupName.isName(backup.getFileName().toString()))
          .sorted()
          .map(backup -> backup.resolve(node))
          .filter(part -> Files.exists(part.resolve(Manifest.FILE)))
          .toList();
    }
  }

  private static void deleteOld(Path base, String node, int keep) throws IOException {
    List<Path> parts = parts(base, node);
    if (keep == 0 || parts.size() <= keep) {
      return;
    }
    for (Path old : parts.subList(0, parts.size() - keep)) {
      Directories.delete(old);
      deleteIfEmpty(parent(old));
    }
  }

  private static void deleteIfEmpty(Path backup) throws IOException {
    boolean isEmpty;
    try (Stream<Path> others = Files.list(backup)) {
      isEmpty = others.findAny().isEmpty();
    }
    if (isEmpty) {
      Files.delete(backup);
    }
  }

  private static Path parent(Path file) {
    return file.resolveSibling(".").normalize();
  }

  /** Files on their way into a part. */
  private static final class Copying {
    private final Path target;
    private final @Nullable Path last;
    private final @Nullable Manifest lastManifest;
    private final TreeMap<String, FileEntry> files = new TreeMap<>();
    private int copiedFiles;
    private long copiedBytes;

    Copying(Path target, Optional<Path> lastPart) throws IOException {
      this.target = target;
      this.last = lastPart.orElse(null);
      this.lastManifest = last == null ? null : readManifest(last);
    }

    private static Manifest readManifest(Path part) throws IOException {
      Path file = part.resolve(Manifest.FILE);
      return Manifest.decode(Files.readString(file), file.toString());
    }

    void all(Path root) throws IOException {
      List<Path> found;
      try (Stream<Path> tree = Files.walk(root)) {
        found = tree.filter(Files::isRegularFile).sorted().toList();
      }
      for (Path file : found) {
        copy(file, root.relativize(file).toString().replace('\\', '/'));
      }
    }

    private void copy(Path from, String path) throws IOException {
      BasicFileAttributes attributes = Files.readAttributes(from, BasicFileAttributes.class);
      long modifiedNanos = attributes.lastModifiedTime().to(TimeUnit.NANOSECONDS);
      Path to = target.resolve(path);
      Files.createDirectories(parent(to));
      if (DiskStore.neverChanges(path) && linked(path, attributes.size(), modifiedNanos, to)) {
        return;
      }
      String sha256 = Digests.copy(from, to);
      note(path, new FileEntry(Files.size(to), modifiedNanos, sha256));
    }

    private void note(String path, FileEntry file) {
      files.put(path, file);
      copiedFiles++;
      copiedBytes += file.bytes();
    }

    /** Links a file to the last backup's, if that has it. */
    private boolean linked(String path, long bytes, long modifiedNanos, Path to)
        throws IOException {
      FileEntry known = lastManifest == null ? null : lastManifest.files().get(path);
      if (last == null
          || known == null
          || known.bytes() != bytes
          || known.modifiedNanos() != modifiedNanos) {
        return false;
      }
      Path there = last.resolve(path);
      if (!Files.exists(there) || Files.size(there) != bytes) {
        return false;
      }
      try {
        Files.createLink(to, there);
      } catch (UnsupportedOperationException | IOException noLinks) {
        // copy the live file instead, which also verifies it
        return false;
      }
      files.put(path, known);
      return true;
    }

    void add(String path, byte[] content, long nowMillis) throws IOException {
      DurableFiles.write(target.resolve(path), content);
      long nowNanos = TimeUnit.MILLISECONDS.toNanos(nowMillis);
      note(path, new FileEntry(content.length, nowNanos, Digests.sha256(content)));
    }
  }
}
