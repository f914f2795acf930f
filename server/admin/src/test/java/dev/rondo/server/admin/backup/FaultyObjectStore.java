package dev.rondo.server.admin.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One bucket on loopback. As Google Cloud Storage does, it answers 404 to the deletion of a missing
 * object.
 */
public final class FaultyObjectStore implements AutoCloseable {
  public static final String LOCATION = "s3://bucket/sessions";
  private static final int PAGE = 7;

  /** What happens to one request. */
  public enum Fault {
    NONE,
    NO_BODY,
    HALF_BODY,
    WRONG_BYTE,
    INTERNAL_ERROR,
    LOST_REPLY,
    DENIED
  }

  final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  /** The storage classes of the objects that cannot be read. */
  final Map<String, String> archived = new ConcurrentHashMap<>();

  /** The method and the key of each request. */
  public final List<String> requests = new CopyOnWriteArrayList<>();

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile Function<String, Fault> faults = _ -> Fault.NONE;

  static {
    // these come first in the SDK's chain, so it looks nowhere else
    System.setProperty("aws.accessKeyId", "made-up-id");
    System.setProperty("aws.secretAccessKey", "made-up-key");
    System.setProperty("aws.disableEc2Metadata", "true");
    System.setProperty("aws.configFile", "/dev/null");
    System.setProperty("aws.sharedCredentialsFile", "/dev/null");
  }

  public FaultyObjectStore(HttpServer unbound) throws IOException {
    server = unbound;
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::serve);
    server.start();
  }

  public String url() {
    return (server instanceof HttpsServer ? "https" : "http")
        + "://127.0.0.1:"
        + server.getAddress().getPort();
  }

  /** Chooses the fault of each request, from its method and key. */
  public void fail(Function<String, Fault> choice) {
    faults = choice;
  }

  private record Response(int status, String body) {
    static Response error(int status, String code) {
      return new Response(status, "<Error><Code>" + code + "</Code></Error>");
    }
  }

  private void serve(HttpExchange exchange) throws IOException {
    String key = exchange.getRequestURI().getPath().replaceFirst("^/bucket/?", "");
    String request = exchange.getRequestMethod() + " " + key;
    byte[] sent = exchange.getRequestBody().readAllBytes();
    requests.add(request);
    Fault fault = faults.apply(request);
    Response response =
        switch (fault) {
          case INTERNAL_ERROR -> Response.error(500, "InternalError");
          case DENIED -> Response.error(403, "AccessDenied");
          default -> apply(exchange, key, sent);
        };
    if (fault == Fault.LOST_REPLY) {
      throw new IOException("closes the connection");
    }
    byte[] body = response.body().getBytes(ISO_8859_1);
    exchange.getResponseHeaders().set("Connection", "close");
    exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
    if (body.length > 0) {
      send(body, fault, exchange.getResponseBody());
    }
    exchange.close();
  }

  private static void send(byte[] body, Fault fault, OutputStream out) throws IOException {
    if (fault == Fault.NO_BODY || fault == Fault.HALF_BODY) {
      out.write(body, 0, fault == Fault.NO_BODY ? 0 : body.length / 2);
      out.flush();
      throw new IOException("closes the connection");
    }
    if (fault == Fault.WRONG_BYTE) {
      body[0]++;
    }
    out.write(body);
  }

  private Response apply(HttpExchange exchange, String key, byte[] sent) {
    String method = exchange.getRequestMethod();
    byte[] stored = objects.get(key);
    if (key.isEmpty()) {
      return list(exchange.getRequestURI().getQuery());
    } else if (method.equals("PUT")) {
      objects.put(key, sent);
      archived.remove(key);
    } else if (stored == null) {
      return Response.error(404, "NoSuchKey");
    } else if (method.equals("GET")) {
      return archived.containsKey(key)
          ? Response.error(403, "InvalidObjectState")
          : new Response(200, new String(stored, ISO_8859_1));
    } else if (method.equals("DELETE")) {
      objects.remove(key);
    } else if (archived.containsKey(key)) {
      exchange.getResponseHeaders().set("x-amz-archive-status", "ARCHIVE_ACCESS");
    }
    return new Response(200, "");
  }

  private Response list(String query) {
    List<Map.Entry<String, byte[]>> page =
        objects.tailMap(parameter(query, "continuation-token"), false).entrySet().stream()
            .filter(object -> object.getKey().startsWith(parameter(query, "prefix")))
            .limit(PAGE)
            .toList();
    StringBuilder xml = new StringBuilder("<ListBucketResult>");
    for (Map.Entry<String, byte[]> object : page) {
      xml.append(
          "<Contents><Key>%s</Key><Size>%d</Size><StorageClass>%s</StorageClass></Contents>"
              .formatted(
                  object.getKey(),
                  object.getValue().length,
                  archived.getOrDefault(object.getKey(), "STANDARD")));
    }
    if (page.size() == PAGE) {
      xml.append(
          "<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken>"
              .formatted(page.get(PAGE - 1).getKey()));
    }
    return new Response(200, xml + "</ListBucketResult>");
  }

  private static String parameter(String query, String name) {
    Matcher value = Pattern.compile(name + "=([^&]*)").matcher(query);
    return value.find() ? value.group(1) : "";
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
