package dev.rondo.server.admin.backup;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL such as {@code s3://bucket/sessions}.
 *
 * @param prefix of all keys; empty, or ends with a slash
 */
record S3Location(String bucket, String prefix) {
  private static final String SCHEME = "s3://";
  private static final Pattern URL =
      Pattern.compile(SCHEME + "([\\w.-]+)((?:/(?!\\.\\.?(?:/|$))[\\w.=+-]+)*)/?");

  static boolean isOne(String location) {
    return location.startsWith(SCHEME);
  }

  /** The message of a failure omits the URL, in case it has credentials. */
  static S3Location parse(String url) {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      throw new BackupException(
          "an S3 location must be s3://BUCKET/PREFIX, with letters, digits and . _ - = +, and"
              + " without credentials");
    }
    return new S3Location(parts.group(1), (parts.group(2) + "/").substring(1));
  }

  /** The URL of a key of the bucket. */
  String urlOf(String key) {
    return SCHEME + bucket + "/" + key;
  }

  /** The key of a URL in the bucket. */
  String keyOf(String url) {
    return url.substring(urlOf("").length());
  }

  @Override
  public String toString() {
    return urlOf(prefix);
  }
}
