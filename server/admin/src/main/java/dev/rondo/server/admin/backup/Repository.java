package dev.rondo.server.admin.backup;

import dev.rondo.server.admin.backup.Manifest.FileEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Where backups are kept: a directory, or a prefix in a bucket. A <i>location</i> is a path or a
 * URL. That of a part ends with {@code /<name>/<node>}.
 */
public interface Repository extends AutoCloseable {
  /**
   * Opens the repository at a path or an {@code s3://} URL.
   *
   * @throws BackupException if the URL is malformed
   */
  static Repository open(String location, S3Endpoint endpoint) {
    return isUrl(location)
        ? new S3Repository(S3Location.parse(location), endpoint)
        : new DirectoryRepository(Path.of(location));
  }

  static boolean isUrl(String location) {
    return S3Location.isOne(location);
  }

  /** A part that is being written. It does not exist unless it is finished before it is closed. */
  interface NewPart extends AutoCloseable {
    /** Takes over an unchanged file of the node's previous part; false if that is not possible. */
    boolean reuse(BackupSet.Part previous, String path, FileEntry file) throws IOException;

    /** Whether a file that an unfinished part has stored is still there, and needs no copy. */
    boolean has(FileEntry file);

    /** Stores the bytes, and returns their SHA-256. */
    String copy(FilePrefix from, String path) throws IOException;

    void finish(Manifest manifest) throws IOException;

    @Override
    void close() throws IOException;
  }

  /** The location of a backup, which need not exist. */
  String locationOf(String name);

  /**
   * Begins a node's part of a backup.
   *
   * @param full whether to distrust all files that are stored already
   */
  NewPart create(String name, String node, boolean full) throws IOException;

  /** The locations of all parts that have a manifest, ascending. */
  List<String> parts() throws IOException;

  /** The locations of one node's parts, ascending. */
  List<String> partsOf(String node) throws IOException;

  /** Reads a manifest or a summary; empty if it is missing. */
  Optional<String> read(String location) throws IOException;

  /** Writes a summary, atomically and durably. */
  void write(String location, String text) throws IOException;

  /** Deletes the summary of a backup, and then one or more of its parts. */
  void delete(List<String> parts) throws IOException;

  /** Deletes the files of a node, except those with these checksums, if parts share them. */
  void deleteFilesExcept(String node, Set<String> checksums) throws IOException;

  /**
   * Returns a local file with the stored bytes of one file of a part. It is not verified yet, and
   * may not exist.
   *
   * @param download where to put the file if it is not local; an earlier one is replaced
   */
  Path fetch(BackupSet.Part part, Map.Entry<String, FileEntry> file, Path download)
      throws IOException;

  @Override
  void close();
}
