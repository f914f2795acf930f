package dev.rondo.compat.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.storage.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** SeaweedFS on loopback, as an S3-compatible server with one bucket. */
public final class ObjectStore implements AutoCloseable {
  public static final String BUCKET = "s3://backups";
  public static final String REGION = "us-east-1";
  public static final String ACCESS_KEY = "rondo-test-access-key";
  public static final String SECRET_KEY = "rondo-test-secret-key";

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final List<String> SERVICES = List.of("s3", "filer", "master", "volume");

  private final Process process;
  private final int port;
  private final int filerPort;
  private final HttpClient http =
      HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();

  private ObjectStore(Path executable, Path directory) throws IOException {
    List<Integer> ports = RondoCluster.freePorts(2 * SERVICES.size());
    this.port = ports.get(0);
    this.filerPort = ports.get(2);
    Path identities =
        Files.writeString(
            directory.resolve("identities.json"),
            """
            {"identities": [{"name": "test", "actions": ["Admin"],
              "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
            """
                .formatted(ACCESS_KEY, SECRET_KEY));
    List<String> line =
        new ArrayList<>(
            List.of(
                executable.toString(),
                "-logtostderr=true",
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=32",
                "-volume.minFreeSpace=0",
                "-filer.localSocket=" + directory.resolve("filer.sock"),
                "-s3",
                "-s3.localSocket=" + directory.resolve("s3.sock"),
                "-s3.port.iceberg=0",
                "-s3.config=" + identities));
    for (int i = 0; i < SERVICES.size(); i++) {
      line.add("-%s.port=%d".formatted(SERVICES.get(i), ports.get(2 * i)));
      line.add("-%s.port.grpc=%d".formatted(SERVICES.get(i), ports.get(2 * i + 1)));
    }
    this.process =
        ServerProcess.builder(line)
            .directory(directory.toFile())
            .redirectOutput(directory.resolve("output").toFile())
            .start();
  }

  /**
   * Starts the server that the variable {@code WEED} names, or that {@code
   * scripts/dev/install-seaweedfs} has installed. Skips the test if there is none.
   */
  public static ObjectStore start(Path directory) throws IOException {
    Path executable =
        Path.of(Objects.requireNonNullElse(System.getenv("WEED"), "../.seaweedfs/bin/weed"))
            .toAbsolutePath();
    Prerequisites.require(
        Files.isExecutable(executable),
        "SeaweedFS is not installed, see scripts/dev/install-seaweedfs");
    ObjectStore store = new ObjectStore(executable, directory);
    try {
      store.awaitBucket();
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
    return store;
  }

  private void awaitBucket() {
    await()
        .atMost(LIMIT)
        .ignoreException(UncheckedIOException.class)
        .until(() -> request("GET", port, "/status").statusCode() == 200);
    assertThat(request("POST", filerPort, "/buckets/backups/").statusCode()).isEqualTo(201);
  }

  /** Gives a process the credentials of this server, and no other source of any. */
  static void isolate(Map<String, String> environment) {
    environment.keySet().removeIf(name -> name.startsWith("AWS_"));
    environment.put("AWS_ACCESS_KEY_ID", ACCESS_KEY);
    environment.put("AWS_SECRET_ACCESS_KEY", SECRET_KEY);
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    environment.put("AWS_CONFIG_FILE", "/dev/null");
    environment.put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
    environment.merge("NO_PROXY", "127.0.0.1", (others, own) -> others + "," + own);
    environment.merge("no_proxy", "127.0.0.1", (others, own) -> others + "," + own);
  }

  public int port() {
    return port;
  }

  /** The settings of a node that writes to a location, through a port of loopback. */
  public static String[] nodeOptions(String location, int port, String recipients) {
    return new String[] {
      "--backup-dir",
      location,
      "--backup-recipients",
      recipients,
      "--backup-s3-endpoint",
      "http://127.0.0.1:" + port,
      "--backup-s3-region",
      REGION
    };
  }

  /** The options of a command that reads from a location. */
  public List<String> from(String location) {
    return List.of(
        "--from", location, "--s3-endpoint", "http://127.0.0.1:" + port, "--s3-region", REGION);
  }

  /** The keys, or prefixes, directly below a prefix of the bucket. */
  public List<String> list(String prefix) {
    String listing =
        request("GET", filerPort, "/buckets/backups/" + prefix + "/?limit=10000").body();
    return Pattern.compile("\"FullPath\":\"/buckets/backups/([^\"]+)\"")
        .matcher(listing)
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  /** An object, with one character for each byte. */
  public String read(String key) {
    return request("GET", filerPort, "/buckets/backups/" + key).body();
  }

  public void delete(String key) {
    assertThat(request("DELETE", filerPort, "/buckets/backups/" + key).statusCode()).isEqualTo(204);
  }

  private HttpResponse<String> request(String method, int toPort, String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + toPort + path))
            .version(HttpClient.Version.HTTP_1_1)
            .header("Accept", "application/json")
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(LIMIT)
            .build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.ofString(StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
