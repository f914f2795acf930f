package dev.rondo.server.admin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/** The objects of one bucket, through the AWS SDK. Thread-safe. */
final class S3Bucket implements AutoCloseable {
  /** With the pauses below, a request outlasts an outage of at least seven seconds. */
  private static final int MAX_ATTEMPTS = 6;

  private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(8);

  /** Sockets have no timeout for writes, so only this ends an upload to a server that hangs. */
  private static final Duration ATTEMPT_LIMIT = Duration.ofMinutes(10);

  private final S3Location location;
  private final String bucket;
  private final S3Client client;

  S3Bucket(S3Location location, S3Endpoint endpoint) {
    this.location = location;
    this.bucket = location.bucket();
    try {
      this.client = builder(endpoint).build();
    } catch (SdkException e) {
      throw new BackupException("cannot use " + location + ": " + e.getMessage());
    }
  }

  /** Many S3-compatible servers know neither the SDK's newer checksums nor chunked uploads. */
  private static S3ClientBuilder builder(S3Endpoint endpoint) {
    UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder();
    endpoint.trustManagers().ifPresent(trusted -> http.tlsTrustManagersProvider(() -> trusted));
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(http)
            .credentialsProvider(DefaultCredentialsProvider.builder().build())
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
            .overrideConfiguration(all ->
                all.apiCallAttemptTimeout(ATTEMPT_LIMIT)
                    .addExecutionInterceptor(new ResponseLengthCheck())
                    .retryStrategy(
                        AwsRetryStrategy.standardRetryStrategy().toBuilder()
                            .maxAttempts(MAX_ATTEMPTS)
                            .circuitBreakerEnabled(false)
                            .backoffStrategy(
                                BackoffStrategy.exponentialDelayHalfJitter(
                                    FIRST_PAUSE, LONGEST_PAUSE))
                            .build()));
    if (!endpoint.url().isEmpty()) {
      builder.endpointOverride(URI.create(endpoint.url())).forcePathStyle(true);
    }
    return endpoint.region().isEmpty() ? builder : builder.region(Region.of(endpoint.region()));
  }

  /** The keys that have a prefix, ascending. */
  List<String> list(String prefix) throws IOException {
    return call("list", prefix, () -> objects(prefix).map(S3Object::key).sorted().toList());
  }

  /** The sizes of the objects with a prefix, except those that a lifecycle rule has archived. */
  Map<String, Long> readable(String prefix) throws IOException {
    return call(
        "list",
        prefix,
        () ->
            objects(prefix)
                .filter(object -> !isArchived(object))
                .collect(Collectors.toMap(S3Object::key, S3Object::size)));
  }

  private Stream<S3Object> objects(String prefix) {
    return client
        .listObjectsV2Paginator(request -> request.bucket(bucket).prefix(prefix))
        .contents()
        .stream();
  }

  /** A listing does not show the tier of an object in Intelligent-Tiering. */
  private boolean isArchived(S3Object object) {
    return switch (String.valueOf(object.storageClassAsString())) {
      case "GLACIER", "DEEP_ARCHIVE" -> true;
      case "INTELLIGENT_TIERING" ->
          client.headObject(request -> request.bucket(bucket).key(object.key())).archiveStatus()
              != null;
      default -> false;
    };
  }

  /** A small object; empty if it is missing. */
  Optional<String> read(String key) throws IOException {
    return get(
        key,
        () ->
            new String(
                client.getObjectAsBytes(request -> request.bucket(bucket).key(key)).asByteArray(),
                UTF_8));
  }

  /** Writes an object to a new file; false if it is missing. */
  boolean download(String key, Path file) throws IOException {
    return get(key, () -> client.getObject(request -> request.bucket(bucket).key(key), file))
        .isPresent();
  }

  private <T> Optional<T> get(String key, Supplier<T> request) throws IOException {
    return call(
        "read",
        key,
        () -> {
          try {
            return Optional.of(request.get());
          } catch (NoSuchKeyException missing) {
            return Optional.empty();
          } catch (InvalidObjectStateException archived) {
            throw new BackupException(
                location.urlOf(key) + " is archived; restore it to a readable storage class");
          }
        });
  }

  void write(String key, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    put(key, RequestBody.fromBytes(bytes), Digests.contentMd5(bytes));
  }

  /** Uploads the first bytes of a file. */
  void upload(String key, FilePrefix file) throws IOException {
    ContentStreamProvider content =
        ContentStreamProvider.fromInputStreamSupplier(() -> {
          try {
            return file.open();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    put(
        key,
        RequestBody.fromContentProvider(content, file.bytes(), "application/octet-stream"),
        Digests.contentMd5(file));
  }

  /** The checksum lets the server refuse a truncated or corrupt upload. */
  private void put(String key, RequestBody body, String md5) throws IOException {
    call(
        "write",
        key,
        () -> client.putObject(request -> request.bucket(bucket).key(key).contentMD5(md5), body));
  }

  /** S3 confirms the deletion of a missing object, but Google Cloud Storage answers 404. */
  void delete(String key) throws IOException {
    call(
        "delete",
        key,
        () -> {
          try {
            client.deleteObject(request -> request.bucket(bucket).key(key));
          } catch (AwsServiceException e) {
            if (e.statusCode() != HttpURLConnection.HTTP_NOT_FOUND) {
              throw e;
            }
          }
          return key;
        });
  }

  /**
   * A server's own message may quote the request with its credentials, so only its code is kept.
   */
  private <T> T call(String verb, String key, Supplier<T> request) throws IOException {
    String reason;
    try {
      return request.get();
    } catch (AwsServiceException e) {
      String code = e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorCode();
      reason = "HTTP status " + e.statusCode() + (code == null ? "" : ", " + code);
    } catch (SdkException | UncheckedIOException e) {
      reason = explain(String.valueOf(e.getMessage()));
    }
    throw new IOException("cannot %s %s: %s".formatted(verb, location.urlOf(key), reason));
  }

  /** Replaces those of the SDK's messages that bury their cause, or name no remedy. */
  static String explain(String message) {
    if (message.contains("'sso' service module")) {
      return "SSO profiles are not supported; use a profile with"
          + " credential_process = aws configure export-credentials --profile SSO-PROFILE";
    }
    return message.contains("PKIX path")
        ? "the server's certificate is not trusted; name its CA with backup-s3-ca-cert-file or"
            + " --s3-cacert. "
            + message
        : message;
  }

  @Override
  public void close() {
    client.close();
  }
}
