package dev.rondo.examples.social.day;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A user with a browser: registers, logs in, reads, writes, logs out. Notices when the session is
 * gone too early.
 */
final class Visitor {
  /** Registering and logging in are two visits; others repeat what failed. */
  private static final int ARRIVALS = 4;

  private static final String PASSWORD = "a long password";

  /** What all visitors share. */
  record World(List<String> applications, Duration sessionTimeout, Journal journal, Loss loss) {}

  private final World world;
  private final Client client;
  private final int number;
  private final Random random;
  private final AtomicBoolean busy = new AtomicBoolean();

  private String name = "";
  private int registrations;
  private boolean registered;
  private boolean loggedIn;
  private long loggedInMillis;
  private long lastSeenNanos;

  Visitor(World world, int number) {
    this.world = world;
    this.client = new Client(world.applications(), number, world.journal());
    this.number = number;
    this.random = new Random(number);
  }

  /** Whether this visitor has time for a request; the caller must then make one. */
  boolean begins() {
    return busy.compareAndSet(false, true);
  }

  /** Registers and logs in. */
  void arrive() {
    for (int i = 0; i < ARRIVALS && !loggedIn; i++) {
      visit(System.nanoTime());
    }
  }

  /** Does the next thing, which was due at some time. */
  void visit(long due) {
    client.isDue(due);
    try {
      if (!registered) {
        register();
      } else if (!loggedIn) {
        logIn();
      } else {
        browse();
      }
    } catch (Client.Failure failure) {
      world.journal().failed(name + ": " + failure.getMessage());
    } finally {
      busy.set(false);
    }
  }

  /** Each attempt has a name of its own: an earlier one may have succeeded without an answer. */
  private void register() throws Client.Failure {
    name = "user%d_%d".formatted(number, registrations++);
    client.get("/register");
    String codePage =
        Client.location(
            client.post(
                "/register",
                Map.of("name", name, "email", name + "@example.org", "password", PASSWORD)));
    Matcher code =
        Pattern.compile(name + "@example\\.org.*?Your code is (\\d+)", Pattern.DOTALL)
            .matcher(client.get("/mailbox").body());
    if (!code.find()) {
      throw new Client.Failure("the mail with the code is missing");
    }
    client.get(codePage);
    expect("/login?registered", client.post(codePage, Map.of("code", code.group(1))));
    registered = true;
  }

  private void logIn() throws Client.Failure {
    client.get("/login");
    expect("/", client.post("/login", Map.of("username", name, "password", PASSWORD)));
    loggedIn = true;
    loggedInMillis = System.currentTimeMillis();
    world.loss().loggedIn(loggedInMillis);
    read();
  }

  /** Five of six requests read, and occasionally a user logs out. */
  private void browse() throws Client.Failure {
    int what = random.nextInt(60);
    if (what == 0) {
      if (stays(client.post("/logout", Map.of()))) {
        loggedIn = false;
      }
    } else if (what <= 10) {
      String text = "Greetings of %s, number %08x".formatted(name, random.nextInt());
      if (stays(client.post("/", Map.of("text", text)))) {
        world.loss().posted(text);
      }
    } else if (what == 11) {
      stays(client.get("/sessions"));
    } else {
      read();
    }
  }

  private void read() throws Client.Failure {
    HttpResponse<String> page = client.get("/");
    if (stays(page)) {
      world.loss().read(page.body());
    }
  }

  /** Whether the session was still there; otherwise it has expired or is lost. */
  private boolean stays(HttpResponse<String> response) throws Client.Failure {
    Duration idle = Duration.ofNanos(System.nanoTime() - lastSeenNanos);
    boolean ended =
        response.statusCode() == 302
            ? List.of("/login", "/login?ended").contains(Client.location(response))
            : response.body().contains("Your session has ended");
    if (!ended) {
      lastSeenNanos = System.nanoTime();
      return true;
    }
    loggedIn = false;
    if (idle.compareTo(world.sessionTimeout().minusSeconds(2)) >= 0) {
      world.journal().expiredSession();
    } else if (!world.loss().explains(loggedInMillis)) {
      world
          .journal()
          .lostSession(
              "%s, last used %d ms ago, logged in %d ms ago"
                  .formatted(name, idle.toMillis(), System.currentTimeMillis() - loggedInMillis));
    }
    return false;
  }

  private static void expect(String location, HttpResponse<String> response) throws Client.Failure {
    if (!Client.location(response).equals(location)) {
      throw new Client.Failure(response.request().uri() + " led to " + Client.location(response));
    }
  }
}
