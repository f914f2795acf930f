package dev.rondo.server.admin.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP endpoints for monitoring: {@code /metrics} is Prometheus's text, and each probe, such as
 * {@code /health}, answers 200 or 503 with one line. These ask for no password. All other paths are
 * the console's. A connection that exceeds its threads and its queue is closed.
 */
public final class AdminServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

  private static final int THREADS = UnfinishedRequests.MAX + 16;

  private static final int IDLE_SECONDS = 60;
  private static final int QUEUE = 1024;
  private static final int OK = 200;

  private static final int METHOD_NOT_ALLOWED = 405;
  private static final int INTERNAL_ERROR = 500;
  private static final int UNAVAILABLE = 503;

  /**
   * The answer of a probe.
   *
   * @param healthy whether the node passes it
   * @param text one line that says so, or why not
   */
  public record Health(boolean healthy, String text) {}

  private record Response(int status, String type, String text) {
    static Response plain(int status, String line) {
      return new Response(status, "text/plain; charset=utf-8", line + "\n");
    }
  }

  private final HttpServer http;
  private final ThreadPoolExecutor threads;

  private AdminServer(HttpServer http, ThreadPoolExecutor threads) {
    this.http = http;
    this.threads = threads;
  }

  /**
   * Starts serving.
   *
   * @param address where; port 0 takes a free one
   * @param tls encrypts the connections; null for none
   * @param metrics gives the text of {@code /metrics}
   * @param probes by their paths; each receives the query, which may be empty
   * @param console serves all other paths
   * @throws IOException when the address cannot be listened on
   */
  public static AdminServer start(
      InetSocketAddress address,
      @Nullable SSLContext tls,
      Supplier<String> metrics,
      Map<String, Function<String, Health>> probes,
      HttpHandler console)
      throws IOException {
    HttpServer http = create(address, tls);

    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUE),
            Thread.ofPlatform().name("rondo-admin-", 1).daemon().factory());
    threads.allowCoreThreadTimeOut(true);
    UnfinishedRequests unfinished = new UnfinishedRequests();
    http.setExecutor(task -> threads.execute(() -> unfinished.run(task)));
    Map<String, Function<String, Response>> endpoints = new HashMap<>();
    endpoints.put(
        "/metrics",
        _ -> new Response(OK, "text/plain; version=0.0.4; charset=utf-8", metrics.get()));
    probes.forEach((path, probe) -> endpoints.put(path, query -> response(probe.apply(query))));
    http.createContext(
        "/",
        exchange -> {
          unfinished.finish(exchange);
          Function<String, Response> endpoint = endpoints.get(exchange.getRequestURI().getPath());
          if (endpoint == null) {
            console.handle(exchange);
          } else {
            answer(exchange, endpoint);
          }
        });
    http.start();
    return new AdminServer(http, threads);
  }

  private static HttpServer create(InetSocketAddress address, @Nullable SSLContext tls)
      throws IOException {
    if (tls == null) {
      return HttpServer.create(address, QUEUE);
    }
    HttpsServer https = HttpsServer.create(address, QUEUE);
    https.setHttpsConfigurator(new HttpsConfigurator(tls));
    return https;
  }

  /** Where it listens. */
  public InetSocketAddress address() {
    return http.getAddress();
  }

  @Override
  public void close() {
    http.stop(0);
    threads.shutdownNow();
  }

  private static Response response(Health now) {
    return Response.plain(now.healthy() ? OK : UNAVAILABLE, now.text());
  }

  private static void answer(HttpExchange exchange, Function<String, Response> endpoint)
      throws IOException {
    boolean head = exchange.getRequestMethod().equals("HEAD");
    Response response;
    try {
      response =
          head || exchange.getRequestMethod().equals("GET")
              ? endpoint.apply(Objects.toString(exchange.getRequestURI().getQuery(), ""))
              : Response.plain(METHOD_NOT_ALLOWED, "method not allowed");
    } catch (RuntimeException e) {
      LOG.error("event=admin-page-failed path={}", exchange.getRequestURI().getPath(), e);
      response = Response.plain(INTERNAL_ERROR, "internal error");
    }
    byte[] body = response.text().getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", response.type());
      exchange.sendResponseHeaders(response.status(), head ? -1 : body.length);
      if (!head) {
        exchange.getResponseBody().write(body);
      }
    }
  }
}
