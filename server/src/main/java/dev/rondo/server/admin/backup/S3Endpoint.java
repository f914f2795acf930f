package dev.rondo.server.admin.backup;

import java.util.regex.Pattern;

/**
 * The server of an {@code s3://} location. Credentials come from the AWS SDK's default chain, so
 * Rondo never handles them.
 *
 * @param url of an S3-compatible server; empty for Amazon S3
 * @param region empty for that of the SDK's default chain
 */
public record S3Endpoint(String url, String region) {
  private static final Pattern URL =
      Pattern.compile("|https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+])(:\\d{1,5})?(/[\\w./-]*)?");

  public static final S3Endpoint DEFAULT = new S3Endpoint("", "");

  /** The message of a failure omits the URL, in case it has credentials. */
  public S3Endpoint {
    if (!URL.matcher(url).matches()) {
      throw new BackupException(
          "an S3 endpoint must be a URL such as https://s3.example.com:9000, without credentials");
    }
  }
}
