package dev.rondo.server.admin.console;

import static java.net.HttpURLConnection.HTTP_BAD_METHOD;
import static java.net.HttpURLConnection.HTTP_INTERNAL_ERROR;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import dev.rondo.server.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the console: its files to any browser, and below {@code /api} the JSON of its web pages.
 */
public final class Console implements HttpHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Console.class);

  /** Fewer than the server has threads: the probes need some while API requests wait for a node. */
  private static final int MAX_OPEN_REQUESTS = 10;

  private static final String API = "/api/";
  private static final Pattern FILE =
      Pattern.compile("/((?:uplot/)?[A-Za-z][\\w.]*\\.(html|css|js|svg))");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  /** The browser loads nothing from other hosts, and turns no text into markup. */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

  private final Map<String, Function<ApiRequest, Object>> routes = new HashMap<>();
  private final Semaphore openRequests = new Semaphore(MAX_OPEN_REQUESTS);

  public Console(ConsoleAccess access, ConsoleApi api) {
    routes.put("GET session", access::state);
    routes.put("POST login", request -> Map.of("token", access.logIn(request)));
    routes.put(
        "POST logout",
        request -> {
          access.logOut(request);
          return Map.of();
        });
    routes.put("GET overview", api::overview);
    routes.put("GET history", api::history);
    routes.put("GET events", api::events);
    routes.put("GET ring", api::ring);
    routes.put("GET keys", api::keys);
    routes.put("GET prefixes", api::prefixes);
    routes.put("GET count", api::count);
    routes.put("GET key", api::key);
    routes.put("GET slow", api::slowCommands);
    routes.put("GET clients", api::clients);
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    String path = String.valueOf(exchange.getRequestURI().getPath());
    try (exchange) {
      try {
        if (path.startsWith(API)) {
          sendJson(exchange, HTTP_OK, answer(exchange, path.substring(API.length())));
        } else {
          sendFile(exchange, path.equals("/") ? "/index.html" : path);
        }
      } catch (HttpError refusal) {
        sendJson(exchange, refusal.status(), Map.of("error", String.valueOf(refusal.getMessage())));
      } catch (RuntimeException e) {
        LOG.error("event=admin-page-failed path={}", exchange.getRequestURI().getRawPath(), e);
        sendJson(
            exchange,
            HTTP_INTERNAL_ERROR,
            Map.of("error", "The node has logged an internal error."));
      }
    }
  }

  private Object answer(HttpExchange exchange, String name) throws IOException {
    Function<ApiRequest, Object> route = routes.get(exchange.getRequestMethod() + " " + name);
    if (route == null) {
      throw notFound();
    }
    ApiRequest request = ApiRequest.of(exchange);
    if (!openRequests.tryAcquire()) {
      throw new HttpError(HTTP_UNAVAILABLE, "Too many consoles are open on this node.");
    }
    try {
      return route.apply(request);
    } finally {
      openRequests.release();
    }
  }

  private static void sendFile(HttpExchange exchange, String path) throws IOException {
    if (!List.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
      throw new HttpError(HTTP_BAD_METHOD, "The console is read-only.");
    }
    Matcher name = FILE.matcher(path);
    try (InputStream file =
        name.matches() ? Console.class.getResourceAsStream(name.group(1)) : null) {
      if (file == null) {
        throw notFound();
      }
      send(
          exchange, HTTP_OK, Objects.requireNonNull(TYPES.get(name.group(2))), file.readAllBytes());
    }
  }

  private static HttpError notFound() {
    return new HttpError(
        HTTP_NOT_FOUND,
        "Not found. The available paths are /, /metrics, /health, /ready and /live.");
  }

  private static void sendJson(HttpExchange exchange, int status, Object value) throws IOException {
    send(exchange, status, "application/json", Json.of(value).getBytes(StandardCharsets.UTF_8));
  }

  private static void send(HttpExchange exchange, int status, String type, byte[] body)
      throws IOException {
    Headers headers = exchange.getResponseHeaders();
    headers.set("Content-Type", type + "; charset=utf-8");
    headers.set("Content-Security-Policy", POLICY);
    headers.set("X-Content-Type-Options", "nosniff");
    headers.set("Referrer-Policy", "no-referrer");
    headers.set("Cache-Control", "no-store");
    boolean head = exchange.getRequestMethod().equals("HEAD");
    exchange.sendResponseHeaders(status, head ? -1 : body.length);
    if (!head) {
      exchange.getResponseBody().write(body);
    }
  }
}
