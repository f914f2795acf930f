package dev.rondo.server.admin.backup;

import dev.rondo.server.admin.backup.Manifest.FileEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Backups in S3-compatible storage. A file is stored once for each node, under its checksum, and a
 * part is only its manifest; see {@code server/BACKUP.md}.
 */
final class S3Repository implements Repository {
  private static final String MANIFEST = "/" + Manifest.FILE;

  private final S3Location root;
  private final S3Bucket bucket;

  S3Repository(S3Location root, S3Endpoint endpoint) {
    this.root = root;
    this.bucket = new S3Bucket(root, endpoint);
  }

  private String backups() {
    return root.prefix() + "backups/";
  }

  private String filesOf(String node) {
    return root.prefix() + "files/" + node + "/";
  }

  @Override
  public String locationOf(String name) {
    return root.urlOf(backups() + name);
  }

  @Override
  public NewPart create(String name, String node, boolean full) throws IOException {
    return new Upload(name, node, full ? Map.of() : bucket.readable(filesOf(node)));
  }

  @Override
  public List<String> parts() throws IOException {
    return bucket.list(backups()).stream()
        .filter(key -> key.substring(backups().length()).matches("[^/]+/[^/]+" + MANIFEST))
        .map(key -> root.urlOf(key.substring(0, key.length() - MANIFEST.length())))
        .toList();
  }

  @Override
  public List<String> partsOf(String node) throws IOException {
    return parts().stream().filter(part -> part.endsWith("/" + node)).toList();
  }

  @Override
  public Optional<String> read(String location) throws IOException {
    return bucket.read(root.keyOf(location));
  }

  @Override
  public void write(String location, String text) throws IOException {
    bucket.write(root.keyOf(location), text);
  }

  @Override
  public void delete(List<String> parts) throws IOException {
    bucket.delete(root.keyOf(BackupSet.parentOf(parts.getFirst())) + "/" + BackupSummary.FILE);
    for (String part : parts) {
      bucket.delete(root.keyOf(part) + MANIFEST);
    }
  }

  @Override
  public void deleteFilesExcept(String node, Set<String> checksums) throws IOException {
    String files = filesOf(node);
    for (String key : bucket.list(files)) {
      if (!checksums.contains(key.substring(files.length()))) {
        bucket.delete(key);
      }
    }
  }

  @Override
  public Path fetch(BackupSet.Part part, Map.Entry<String, FileEntry> file, Path download)
      throws IOException {
    Files.deleteIfExists(download);
    String key = filesOf(part.node()) + file.getValue().sha256();
    if (!bucket.download(key, download)) {
      throw new BackupException("the backup is damaged: " + root.urlOf(key) + " is missing");
    }
    return download;
  }

  @Override
  public void close() {
    bucket.close();
  }

  /** The manifest is written last. The files of a failed upload serve the next one. */
  private final class Upload implements NewPart {
    private final String name;
    private final String node;
    private final Map<String, Long> stored;

    Upload(String name, String node, Map<String, Long> stored) {
      this.name = name;
      this.node = node;
      this.stored = stored;
    }

    private boolean has(String sha256, long bytes) {
      return stored.getOrDefault(filesOf(node) + sha256, -1L) == bytes;
    }

    @Override
    public boolean reuse(BackupSet.Part previous, String path, FileEntry file) {
      return has(file);
    }

    @Override
    public boolean has(FileEntry file) {
      return has(file.sha256(), file.bytes());
    }

    @Override
    public String copy(FilePrefix from, String path) throws IOException {
      String sha256 = Digests.sha256(from);
      if (!has(sha256, from.bytes())) {
        bucket.upload(filesOf(node) + sha256, from);
      }
      return sha256;
    }

    @Override
    public void finish(Manifest manifest) throws IOException {
      bucket.write(backups() + name + "/" + node + MANIFEST, manifest.encode());
    }

    @Override
    public void close() {}
  }
}
