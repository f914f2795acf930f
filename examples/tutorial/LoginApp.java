import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The web application of docs/using/TUTORIAL.md. It keeps its login sessions in Rondo.
 *
 * <p>It includes a minimal Redis client, so that it needs only a JDK. A real application uses a
 * client library, as examples/social does.
 */
public final class LoginApp {
  private static final String HOST = "127.0.0.1";
  private static final String SESSION_SECONDS = "1800";
  private static final Pattern USER = Pattern.compile("^user=(\\w+)$");
  private static final Pattern COOKIE = Pattern.compile("\\bsid=([0-9a-f-]+)");

  private final Client rondo;

  private LoginApp(Client rondo) {
    this.rondo = rondo;
  }

  public static void main(String[] arguments) throws IOException {
    if (arguments.length < 2) {
      System.err.println("Usage: java LoginApp.java HTTP-PORT NODE-PORT...");
      System.exit(2);
    }
    List<Integer> ports = Stream.of(arguments).map(Integer::valueOf).toList();
    LoginApp app = new LoginApp(new Client(ports.subList(1, ports.size())));
    HttpServer server = HttpServer.create(new InetSocketAddress(HOST, ports.get(0)), 0);
    server.createContext("/", app::handle);
    server.start();
    System.out.println("Listening on http://" + HOST + ":" + ports.get(0));
  }

  private void handle(HttpExchange request) throws IOException {
    try {
      switch (request.getRequestMethod() + " " + request.getRequestURI().getPath()) {
        case "POST /login" -> logIn(request);
        case "GET /whoami" -> showUser(request);
        case "POST /logout" -> logOut(request);
        default -> respond(request, 404, "Use POST /login, GET /whoami or POST /logout.");
      }
    } catch (IOException e) {
      respond(request, 503, "The session store is unavailable: " + e.getMessage());
    }
  }

  private void logIn(HttpExchange request) throws IOException {
    Optional<String> user = find(USER, new String(request.getRequestBody().readAllBytes(), UTF_8));
    if (user.isEmpty()) {
      respond(request, 400, "Send user=NAME.");
      return;
    }
    String id = UUID.randomUUID().toString();
    rondo.call("SET", "sess:" + id, user.get(), "EX", SESSION_SECONDS);
    request.getResponseHeaders().set("Set-Cookie", "sid=" + id + "; HttpOnly");
    respond(request, 200, "Welcome, " + user.get() + ".");
  }

  private void showUser(HttpExchange request) throws IOException {
    Optional<String> user = rondo.call("GETEX", sessionKey(request), "EX", SESSION_SECONDS);
    if (user.isPresent()) {
      respond(request, 200, "You are " + user.get() + " (read through port " + rondo.port() + ").");
    } else {
      respond(request, 401, "You are not logged in.");
    }
  }

  private void logOut(HttpExchange request) throws IOException {
    rondo.call("DEL", sessionKey(request));
    respond(request, 200, "Goodbye.");
  }

  private static String sessionKey(HttpExchange request) {
    String cookies = String.valueOf(request.getRequestHeaders().getFirst("Cookie"));
    return "sess:" + find(COOKIE, cookies).orElse("none");
  }

  private static Optional<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().findFirst().map(match -> match.group(1));
  }

  private static void respond(HttpExchange request, int status, String line) throws IOException {
    byte[] body = (line + "\n").getBytes(UTF_8);
    request.sendResponseHeaders(status, body.length);
    request.getResponseBody().write(body);
    request.close();
  }

  /** Sends commands to one node, and fails over to the next one after an error. */
  private static final class Client {
    private static final int ATTEMPTS = 12;
    private static final int TIMEOUT_MILLIS = 2000;
    private static final long BACKOFF_NANOS = 100_000_000;

    private final List<Integer> ports;
    private int current;

    Client(List<Integer> ports) {
      this.ports = ports;
    }

    int port() {
      return ports.get(current);
    }

    /** A failed command may have run. Retrying is safe because all of ours are idempotent. */
    Optional<String> call(String... command) throws IOException {
      for (int attempt = 1; ; attempt++) {
        try {
          return send(command);
        } catch (IOException e) {
          if (attempt == ATTEMPTS) {
            throw e;
          }
          current = (current + 1) % ports.size();
          LockSupport.parkNanos(attempt * BACKOFF_NANOS);
        }
      }
    }

    /** Uses Redis's inline format, which suffices for values without spaces or line breaks. */
    private Optional<String> send(String... command) throws IOException {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(HOST, port()), TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.getOutputStream().write((String.join(" ", command) + "\r\n").getBytes(UTF_8));
        var replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        String reply = readLine(replies);
        if (reply.startsWith("-")) {
          throw new IOException(reply.substring(1));
        }
        if (reply.equals("$-1")) {
          return Optional.empty();
        }
        return Optional.of(reply.startsWith("$") ? readLine(replies) : reply.substring(1));
      }
    }

    private static String readLine(BufferedReader replies) throws IOException {
      String line = replies.readLine();
      if (line == null) {
        throw new IOException("the node closed the connection");
      }
      return line;
    }
  }
}
