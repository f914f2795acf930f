package dev.rondo.server.admin.autopilot;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.server.edge.tls.TlsContexts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The StatefulSet of this pod, through the API of Kubernetes. Its methods wait for the answer.
 * Thread-safe.
 */
public final class StatefulSet implements Pods {

  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final Pattern POD = Pattern.compile("([a-z0-9.-]+)-(\\d{1,6})");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Set<Integer> DENIED =
      Set.of(HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN);

  private final HttpClient client;
  private final Path account;
  private final String name;
  private final String url;

  StatefulSet(HttpClient client, String server, Path account, String pod) throws IOException {
    Matcher parts = POD.matcher(pod);
    if (!parts.matches()) {
      throw new IOException(
          "kubernetes-statefulset needs the pod's name as node-name, not '" + pod + "'");
    }
    this.client = client;
    this.account = account;
    this.name = parts.group(1);
    this.url =
        "%s/apis/apps/v1/namespaces/%s/statefulsets/%s"
            .formatted(server, Files.readString(account.resolve("namespace")).strip(), name);
  }

  /** Uses the address and the account that Kubernetes gives to each pod. */
  public static StatefulSet ofPod(String pod, Map<String, String> environment) throws IOException {
    String host = environment.get("KUBERNETES_SERVICE_HOST");
    if (host == null || !Files.isDirectory(ACCOUNT)) {
      throw new IOException(
          "kubernetes-statefulset needs a pod with the token of a service account");
    }
    NodeAddress server =
        new NodeAddress(
            host, Integer.parseInt(environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443")));
    HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(TlsContexts.client(ACCOUNT.resolve("ca.crt"), null, null))
            .build();
    return new StatefulSet(client, "https://" + server, ACCOUNT, pod);
  }

  @Override
  public int numberOf(String pod) {
    Matcher parts = POD.matcher(pod);
    return parts.matches() && parts.group(1).equals(name) ? Integer.parseInt(parts.group(2)) : -1;
  }

  @Override
  public int wanted() throws IOException {
    HttpResponse<String> answer = send(HttpRequest.newBuilder(URI.create(url)));
    if (answer.statusCode() == HttpURLConnection.HTTP_NOT_FOUND) {
      return 0;
    }
    try {
      if (JsonParser.parseString(bodyOf(answer)) instanceof JsonObject set
          && set.get("metadata") instanceof JsonObject metadata
          && set.get("spec") instanceof JsonObject spec
          && spec.has("replicas")) {
        return metadata.has("deletionTimestamp") ? 0 : spec.get("replicas").getAsInt();
      }
      throw new IOException("Kubernetes sent no StatefulSet");
    } catch (JsonParseException e) {
      throw new IOException("Kubernetes sent no JSON", e);
    }
  }

  @Override
  public void scale(int expected, int wanted) throws IOException {
    String patch =
        """
        [{"op":"test","path":"/spec/replicas","value":%d},{"op":"replace","path":"/spec/replicas","value":%d}]\
        """
            .formatted(expected, wanted);
    var _ =
        bodyOf(
            send(
                HttpRequest.newBuilder(URI.create(url + "/scale?fieldManager=rondo"))
                    .header("Content-Type", "application/json-patch+json")
                    .method("PATCH", HttpRequest.BodyPublishers.ofString(patch))));
  }

  /** The token is read each time, because Kubernetes renews it until the pod terminates. */
  private HttpResponse<String> send(HttpRequest.Builder request) throws IOException {
    request
        .timeout(TIMEOUT)
        .header("Authorization", "Bearer " + Files.readString(account.resolve("token")).strip());
    try {
      return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private static String bodyOf(HttpResponse<String> answer) throws IOException {
    if (answer.statusCode() != HttpURLConnection.HTTP_OK) {
      String text = "Kubernetes answers " + answer.statusCode() + ": " + answer.body().strip();
      throw DENIED.contains(answer.statusCode())
          ? new DeniedException(text)
          : new IOException(text);
    }
    return answer.body();
  }
}
