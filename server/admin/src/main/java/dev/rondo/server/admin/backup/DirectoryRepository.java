package dev.rondo.server.admin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.admin.backup.Manifest.FileEntry;
import dev.rondo.storage.files.Directories;
import dev.rondo.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Backups in a directory. Parts share unchanged files as hard links, so each is self-contained. */
final class DirectoryRepository implements Repository {
  private static final String UNFINISHED = ".unfinished";

  /** The root may also be the directory of one backup, or of one part. */
  private static final int MAX_PART_DEPTH = 2;

  private final Path root;

  DirectoryRepository(Path root) {
    this.root = root.toAbsolutePath().normalize();
  }

  @Override
  public String locationOf(String name) {
    return root.resolve(name).toString();
  }

  @Override
  public NewPart create(String name, String node, boolean full) throws IOException {
    for (Path backup : backups()) {
      Directories.delete(backup.resolve(node + UNFINISHED)); // left by a crash
    }
    Path target = root.resolve(name).resolve(node);
    Path unfinished = target.resolveSibling(node + UNFINISHED);
    createPrivate(unfinished);
    return new Copy(unfinished, target);
  }

  /** Sessions are secrets: only the node's user may look into the directory. */
  private static void createPrivate(Path directory) throws IOException {
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      DurableFiles.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } else {
      DurableFiles.createDirectories(directory);
    }
  }

  @Override
  public List<String> parts() throws IOException {
    List<String> parts = new ArrayList<>();
    addParts(root, MAX_PART_DEPTH, parts);
    return parts;
  }

  private static void addParts(Path directory, int depth, List<String> parts) throws IOException {
    if (isPart(directory)) {
      parts.add(directory.toString());
    } else if (depth > 0) {
      for (Path child : subdirectories(directory)) {
        addParts(child, depth - 1, parts);
      }
    }
  }

  private static boolean isPart(Path directory) {
    return !directory.toString().endsWith(UNFINISHED)
        && Files.exists(directory.resolve(Manifest.FILE));
  }

  @Override
  public List<String> partsOf(String node) throws IOException {
    return backups().stream()
        .map(backup -> backup.resolve(node))
        .filter(DirectoryRepository::isPart)
        .map(Path::toString)
        .toList();
  }

  private List<Path> backups() throws IOException {
    return subdirectories(root).stream()
        .filter(backup -> BackupName.isName(backup.getFileName().toString()))
        .toList();
  }

  /** Only root may list {@code lost+found}, which a volume for backups usually has. */
  private static List<Path> subdirectories(Path directory) throws IOException {
    try (Stream<Path> children = Files.list(directory)) {
      return children
          .filter(child -> Files.isDirectory(child) && !child.endsWith("lost+found"))
          .sorted()
          .toList();
    } catch (NoSuchFileException notWrittenYetOrJustDeleted) {
      return List.of();
    }
  }

  @Override
  public Optional<String> read(String location) throws IOException {
    try {
      return Optional.of(new String(Files.readAllBytes(Path.of(location)), UTF_8));
    } catch (NoSuchFileException missing) {
      return Optional.empty();
    }
  }

  @Override
  public void write(String location, String text) throws IOException {
    DurableFiles.write(Path.of(location), text.getBytes(UTF_8));
  }

  @Override
  public void delete(List<String> parts) throws IOException {
    Path directory = Path.of(parts.getFirst());
    Files.deleteIfExists(directory.resolveSibling(BackupSummary.FILE));
    for (String part : parts) {
      Directories.delete(Path.of(part));
    }
    try {
      Files.deleteIfExists(parent(directory));
    } catch (DirectoryNotEmptyException hasOtherParts) {
      // the directory is deleted with its last part
    }
  }

  /** The file system frees a file with its last link. */
  @Override
  public void deleteFilesExcept(String node, Set<String> checksums) {}

  @Override
  public Path fetch(BackupSet.Part part, Map.Entry<String, FileEntry> file, Path download) {
    return Path.of(part.location()).resolve(file.getKey());
  }

  @Override
  public void close() {}

  private static Path parent(Path file) {
    return file.resolveSibling(".").normalize();
  }

  /** A part that is renamed when all its files are on the disk. */
  private record Copy(Path unfinished, Path target) implements NewPart {
    @Override
    public boolean reuse(BackupSet.Part previous, String path, FileEntry file) throws IOException {
      Path there = Path.of(previous.location()).resolve(path);
      if (!Files.exists(there) || Files.size(there) != file.bytes()) {
        return false;
      }
      Path link = placeOf(path);
      try {
        Files.createLink(link, there);
        return true;
      } catch (UnsupportedOperationException | IOException noLinks) {
        return false;
      }
    }

    /** An unfinished part is deleted with its files. */
    @Override
    public boolean has(FileEntry file) {
      return false;
    }

    @Override
    public String copy(FilePrefix from, String path) throws IOException {
      return Digests.copy(from, placeOf(path));
    }

    private Path placeOf(String path) throws IOException {
      Path file = unfinished.resolve(path);
      Files.createDirectories(parent(file));
      return file;
    }

    @Override
    public void finish(Manifest manifest) throws IOException {
      DurableFiles.write(unfinished.resolve(Manifest.FILE), manifest.encode().getBytes(UTF_8));
      DurableFiles.forceDirectories(unfinished);
      DurableFiles.move(unfinished, target);
    }

    @Override
    public void close() throws IOException {
      Directories.delete(unfinished);
    }
  }
}
