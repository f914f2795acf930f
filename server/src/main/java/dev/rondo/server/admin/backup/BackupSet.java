package dev.rondo.server.admin.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The parts of one backup, wherever they are.
 *
 * @param name the backup's
 * @param parts one for each node, at least one
 */
public record BackupSet(String name, List<Part> parts) {
  /** One node's part. */
  public record Part(Path directory, Manifest manifest) {
    /** The file with the payload of FUNCTION DUMP. */
    public Path functions() {
      return directory.resolve(BackupWriter.FUNCTIONS);
    }
  }

  public BackupSet {
    parts = List.copyOf(parts);
  }

  /**
   * Finds the parts of a backup.
   *
   * @param directories each a directory that backups were written to, or that of one backup, or of
   *     one node's part in it
   * @param name the backup wanted; empty for the latest there is
   * @throws BackupException when there is none, or a part of it is damaged
   */
  public static BackupSet find(List<Path> directories, String name) {
    Map<String, List<Path>> found = new TreeMap<>();
    for (Path directory : directories) {
      for (Path manifest : manifestsBelow(directory)) {
        Path part = manifest.resolveSibling(".").normalize();
        String backup = part.resolveSibling(".").normalize().getFileName().toString();
        found.computeIfAbsent(backup, any -> new ArrayList<>()).add(part);
      }
    }
    if (found.isEmpty()) {
      throw new BackupException(
          "there is no complete backup in " + directories + ": no part has a " + Manifest.FILE);
    }
    String wanted = name.isEmpty() ? ((TreeMap<String, List<Path>>) found).lastKey() : name;
    List<Path> directoriesOfParts = found.get(wanted);
    if (directoriesOfParts == null) {
      throw new BackupException("there is no backup " + wanted + ", but " + found.keySet());
    }
    Map<String, Part> parts = new TreeMap<>();
    for (Path directory : directoriesOfParts) {
      Manifest manifest = read(directory.resolve(Manifest.FILE));
      parts.putIfAbsent(manifest.origin().node(), new Part(directory, manifest));
    }
    return new BackupSet(wanted, List.copyOf(parts.values()));
  }

  private static List<Path> manifestsBelow(Path directory) {
    Path root = directory.toAbsolutePath().normalize();
    if (!Files.isDirectory(root)) {
      throw new BackupException("there is no directory " + root);
    }
    // RocksDB's file of that name stands one deeper and has a number
    try (Stream<Path> tree = Files.walk(root, 3)) {
      return tree.filter(file -> file.getFileName().toString().equals(Manifest.FILE))
          .filter(file -> !file.toString().contains(".unfinished"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new BackupException("cannot read " + root + ": " + e.getMessage(), e);
    }
  }

  private static Manifest read(Path file) {
    try {
      return Manifest.decode(Files.readString(file), file.toString());
    } catch (IOException e) {
      throw new BackupException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  /** The latest part: its functions and its ring are those of the backup. */
  public Part latest() {
    return parts.stream()
        .max(
            Comparator.comparingLong((Part part) -> part.manifest().origin().epoch())
                .thenComparingLong(part -> part.manifest().takenMillis()))
        .orElseThrow();
  }

  /** The ids of the ring's nodes that have no part in this backup. */
  public List<String> missingNodes() {
    return latest()
        .manifest()
        .missingFrom(parts.stream().map(part -> part.manifest().origin().node()).toList());
  }

  /** Whether every key lies on a node that has a part in this backup. */
  public boolean coversAllKeys() {
    return missingNodes().size() < latest().manifest().origin().replicas();
  }

  /**
   * Reads all files and compares them with their manifests.
   *
   * @throws BackupException which names the first file that is missing or damaged
   */
  public void verify() {
    for (Part part : parts) {
      part.manifest().files().forEach((path, file) -> verify(part.directory().resolve(path), file));
    }
  }

  private static void verify(Path path, Manifest.FileEntry file) {
    try {
      if (!Files.exists(path)) {
        throw new BackupException("the backup is damaged: " + path + " is missing");
      }
      if (Files.size(path) != file.bytes() || !Digests.sha256(path).equals(file.sha256())) {
        throw new BackupException(
            "the backup is damaged: " + path + " is not what was written there");
      }
    } catch (IOException e) {
      throw new BackupException("cannot read " + path + ": " + e.getMessage(), e);
    }
  }
}
