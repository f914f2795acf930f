package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.backup.BackupException;
import dev.rondo.server.admin.backup.BackupSet;
import dev.rondo.server.admin.backup.Repository;
import dev.rondo.server.admin.backup.S3Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that say where backups are read from. */
final class RepositoryOptions {
  /** Uses backups while their repositories are open. */
  interface Reader<T> {
    /** Receives the backups, the latest first. */
    T read(List<BackupSet> backups) throws IOException;
  }

  @Option(
      names = "--from",
      paramLabel = "DIR",
      description =
          "Directory that contains the backups, or s3://BUCKET/PREFIX. May be repeated if"
              + " the parts of a backup are in different locations.")
  private List<String> from = new ArrayList<>();

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      defaultValue = "${env:RONDO_BACKUP_S3_ENDPOINT:-}",
      description =
          "URL of an S3-compatible server. Default: RONDO_BACKUP_S3_ENDPOINT, or Amazon S3")
  private String endpoint = "";

  @Option(
      names = "--s3-region",
      paramLabel = "REGION",
      defaultValue = "${env:RONDO_BACKUP_S3_REGION:-}",
      description = "S3 region. Default: RONDO_BACKUP_S3_REGION, or the AWS SDK's default")
  private String region = "";

  @Option(
      names = "--s3-cacert",
      paramLabel = "FILE",
      defaultValue = "${env:RONDO_BACKUP_S3_CA_CERT_FILE:-}",
      description =
          "CA certificates of the S3-compatible server. Default:"
              + " RONDO_BACKUP_S3_CA_CERT_FILE, or AWS_CA_BUNDLE and the public CAs")
  private String caFile = "";

  boolean isGiven() {
    return !from.isEmpty();
  }

  <T> T read(Reader<T> reader) throws IOException {
    List<Repository> repositories = new ArrayList<>();
    try {
      for (String location : from) {
        if (!Repository.isUrl(location) && !Files.isDirectory(Path.of(location))) {
          throw new BackupException("there is no directory " + Path.of(location).toAbsolutePath());
        }
        repositories.add(Repository.open(location, new S3Endpoint(endpoint, region, caFile)));
      }
      return reader.read(BackupSet.all(repositories));
    } catch (IOException e) {
      throw BackupException.of(e);
    } finally {
      repositories.forEach(Repository::close);
    }
  }

  @Override
  public String toString() {
    return String.join(", ", from);
  }
}
