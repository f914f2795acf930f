package dev.rondo.compat.apps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** connect-redis, the store of express-session, in an application on Node.js. */
class ConnectRedisTest extends AppTestCase {
  private Path home = Path.of("");

  @BeforeAll
  void install() throws IOException {
    ExpressApplication.requireNode();
    home = ExpressApplication.install();
  }

  /** A browser, which keeps the cookie. */
  private static final class Visitor {
    private final HttpClient browser =
        HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
    private final String address;

    Visitor(ExpressApplication application) {
      this.address = application.address();
    }

    /** The body of the answer; fails when it is not a success. */
    String get(String path) throws IOException, InterruptedException {
      HttpResponse<String> answer =
          browser.send(
              HttpRequest.newBuilder(URI.create(address + path))
                  .timeout(Clients.LONG_TIMEOUT)
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      if (answer.statusCode() != 200) {
        throw new IOException(path + ": " + answer.statusCode() + " " + answer.body());
      }
      return answer.body();
    }
  }

  @Test
  @Tag("slow")
  void onOneNode() throws Exception {
    try (ExpressApplication shop = ExpressApplication.start(home, "one", List.of(node().port()))) {
      sessionsLive(shop);
    }
  }

  @Test
  void onThreeNodesAsIfTheyWereOne() throws Exception {
    try (ExpressApplication shop =
        ExpressApplication.start(home, "one", List.of(cluster().node(0).port()))) {
      sessionsLive(shop);
      outlive(shop);
    }
  }

  /**
   * Without the loss of a node: this client looks for the nodes again only when one answers MOVED,
   * and waits for a node that is gone until it is back.
   */
  @Test
  void onThreeNodesAsACluster() throws Exception {
    List<Integer> ports = cluster().nodes().stream().map(RondoCluster::directPort).toList();
    try (ExpressApplication shop = ExpressApplication.start(home, "cluster", ports)) {
      sessionsLive(shop);
    }
  }

  private static void sessionsLive(ExpressApplication shop) throws Exception {
    Visitor ada = new Visitor(shop);
    Visitor bob = new Visitor(shop);
    Visitor guest = new Visitor(shop);
    assertThat(ada.get("/visit")).isEqualTo("{\"visits\":1,\"user\":null}");
    assertThat(ada.get("/visit")).isEqualTo("{\"visits\":2,\"user\":null}");
    assertThat(bob.get("/look")).isEqualTo("{\"visits\":0,\"user\":null}");
    assertThat(ada.get("/login/ada")).isEqualTo("{\"user\":\"ada\"}");
    assertThat(bob.get("/login/bob")).isEqualTo("{\"user\":\"bob\"}");
    assertThat(ada.get("/visit")).isEqualTo("{\"visits\":1,\"user\":\"ada\"}");
    assertThat(guest.get("/sessions")).startsWith("{\"count\":2,").contains("\"ada\"", "\"bob\"");
    assertThat(ada.get("/logout")).isEqualTo("{\"user\":null}");
    assertThat(ada.get("/look")).isEqualTo("{\"visits\":0,\"user\":null}");
    assertThat(bob.get("/ttl/1")).isEqualTo("{}");
    Loss.await("bob's session ends", () -> guest.get("/sessions").startsWith("{\"count\":0,"));
  }

  private void outlive(ExpressApplication shop) {
    List<Visitor> visitors = new ArrayList<>();
    Visitor rolling = new Visitor(shop);
    int rounds =
        Loss.through(
            cluster(),
            RondoProcess::stop, // the client does not talk to that node
            number -> {
              Visitor visitor = new Visitor(shop);
              visitor.get("/login/user" + number);
              visitors.add(visitor);
              rolling.get("/visit");
            });
    Loss.await(
        "all are there",
        () -> {
          int found = 0;
          for (Visitor visitor : visitors) {
            assertThat(visitor.get("/look")).contains("\"user\":\"user");
            found++;
          }
          assertThat(rolling.get("/look")).doesNotContain("\"visits\":0");
          return found >= rounds;
        });
  }
}
