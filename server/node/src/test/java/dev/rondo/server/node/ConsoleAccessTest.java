package dev.rondo.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.edge.tls.TestCertificates;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's rules of access, over HTTP. */
class ConsoleAccessTest {
  private static final List<String> PAGES =
      List.of(
          "overview",
          "history",
          "ring",
          "keys",
          "prefixes",
          "count",
          "key?key=k",
          "slow",
          "clients");
  private static final String VALUE = "s3cret-value";

  @TempDir Path directory;

  private LocalNode node;
  private SocketFactory sockets = SocketFactory.getDefault();
  private int port;
  private String host = "localhost";

  private record Response(int status, String text) {}

  @BeforeEach
  void create() {
    node = new LocalNode(directory);
    port = node.adminPort;
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Response request(String method, String path, String token, String body)
      throws IOException {
    try (Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
      socket
          .getOutputStream()
          .write(
              "%s %s HTTP/1.1\r\nHost: %s\r\nRondo-Token: %s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
                  .formatted(method, path, host, token, body.length(), body)
                  .getBytes(UTF_8));
      String text = new String(socket.getInputStream().readAllBytes(), UTF_8);
      return new Response(Integer.parseInt(text.split(" ", 3)[1]), text);
    }
  }

  private Response page(String name, String token) throws IOException {
    return request("GET", "/api/" + name, token, "");
  }

  private Response tryLogIn(String user, String password) throws IOException {
    return request("POST", "/api/login", "", "user=" + user + "&password=" + password);
  }

  private String logIn(String user, String password) throws IOException {
    Response response = tryLogIn(user, password);
    assertThat(response.status()).as(response.text()).isEqualTo(200);
    return response.text().replaceAll("(?s).*\"token\":\"(\\w+)\".*", "$1");
  }

  @Test
  void pagesNeedALoginWhileClientsNeedAPassword() throws IOException {
    node.start("--requirepass", "pw");
    String token = logIn("", "pw");

    for (String name : PAGES) {
      assertThat(page(name, "").status()).as(name).isEqualTo(401);
      assertThat(page(name, "0" + token).status()).as(name).isEqualTo(401);
      assertThat(page(name, token).status()).as(name).isEqualTo(200);
    }
    for (String path :
        List.of(
            "/", "/main.js", "/uplot/uPlot.min.css", "/metrics", "/health", "/ready", "/live")) {
      assertThat(request("GET", path, "", "").status()).as(path).isEqualTo(200);
    }
    assertThat(tryLogIn("default", "wrong").status()).isEqualTo(401);
    assertThat(node.send("AUTH pw", "ACL LOG")).contains("name=console").doesNotContain("wrong");
    node.stop(); // which completes the audit log
    assertThat(node.audited("actions"))
        .contains("CONSOLE LOGIN", "CONSOLE KEY")
        .doesNotContain(token);
    assertThat(node.audited("refused-logins")).contains("CONSOLE LOGIN").doesNotContain("wrong");
  }

  @Test
  void aLoginEndsWithItsUserItsPasswordOrItsTime() throws IOException {
    node.start("--requirepass", "pw");
    for (String change :
        List.of("ACL DELUSER ann", "ACL SETUSER ann off", "ACL SETUSER ann resetpass >new")) {
      node.send("AUTH pw", "ACL SETUSER ann on >old");
      String token = logIn("ann", "old");
      node.send("AUTH pw", change);
      assertThat(page("overview", token).status()).as(change).isEqualTo(401);
    }

    String ended = logIn("default", "pw");
    String kept = logIn("default", "pw");
    request("POST", "/api/logout", ended, "");
    assertThat(page("overview", ended).status()).isEqualTo(401);
    assertThat(page("overview", kept).status()).isEqualTo(200);
    node.clockOffset(Duration.ofHours(13));
    assertThat(page("overview", kept).status()).isEqualTo(401);
  }

  @Test
  void showsNoValueAndNoKeyThatTheUserMayNotRead() throws IOException {
    node.start("--slowlog-log-slower-than", "0");
    List<String> keys = List.of("shop:cart", "bank:account", "log:written");
    node.send(
        keys.stream()
            .flatMap(key ->
                Stream.concat(
                    Stream.of(
                        "SET " + key + " " + VALUE.repeat(4000),
                        "APPEND " + key + " " + VALUE.repeat(4000)),
                    Stream.generate(() -> "STRLEN " + key).limit(20))));
    node.send(
        "MSET shop:a " + VALUE + " bank:b " + VALUE,
        "MSET" + (" shop:a " + VALUE).repeat(40),
        "ECHO " + VALUE,
        "ACL SETUSER shop on >" + VALUE + " ~shop:* %W~log:* +@all",
        "ACL SETUSER reader on >pw ~* +@read");
    String shop = logIn("shop", VALUE);

    for (String name : List.of("keys", "slow")) {
      assertThat(page(name, "").text()).contains(keys).doesNotContain(VALUE);
      assertThat(page(name, shop).text())
          .contains("shop:cart")
          .doesNotContain("bank:", "log:", VALUE);
    }
    assertThat(page("key?key=shop:cart", shop).text())
        .contains("\"state\":\"live\"", "the replicas agree")
        .doesNotContain(VALUE);
    assertThat(page("key?key=bank:account", shop).status()).isEqualTo(403);
    assertThat(page("key?key=%5Cx62ank:account", shop).status()).isEqualTo(403);
    assertThat(page("key?key=log:written", shop).status()).isEqualTo(403);

    String reader = logIn("reader", "pw");
    assertThat(page("overview", reader).status()).isEqualTo(200);
    assertThat(page("keys", reader).text()).contains("needs the permission +hotspots");
    assertThat(page("slow", reader).text()).contains("needs the permission +slowlog|get");
    assertThat(page("clients", reader).text()).contains("needs the permission +client|list");
  }

  @Test
  void showsNoIdAndNoPrefixThatTheUserMayNotRead() throws IOException {
    node.start();
    String id = "9f3a77c01be24d55";
    node.send(
        Stream.of("shop", "bank")
            .flatMap(app ->
                Stream.of("a", "b", "c").map(("SET " + app + ":" + id + ":%s v")::formatted)));
    node.send("ACL SETUSER shop on >pw ~shop:* +@all", "ACL SETUSER reader on >pw ~* +@read");
    String shop = logIn("shop", "pw");

    // a count in progress may have found only one of the prefixes
    LocalNode.await().until(() -> page("prefixes", "").text().contains("\"slots\":" + Slots.COUNT));
    assertThat(page("prefixes", "").text()).contains("bank:").doesNotContain(id.substring(0, 4));
    assertThat(page("prefixes", shop).text()).contains("shop:").doesNotContain("bank:");
    assertThat(page("prefixes", logIn("reader", "pw")).status()).isEqualTo(403);
  }

  @Test
  void admitsNoUnknownHostWithoutAPassword() throws IOException {
    node.start();
    assertThat(page("keys", "").status()).isEqualTo(200);

    host = "another.test";
    assertThat(page("keys", "").status()).isEqualTo(401);
    assertThat(tryLogIn("default", "any").status()).isEqualTo(403);
    node.send("CONFIG SET protected-mode no");
    assertThat(page("keys", "").status()).isEqualTo(401);
    assertThat(tryLogIn("default", "any").status()).isEqualTo(403);

    node.send("CONFIG SET console-hosts Another.test");
    host = "another.test:9121";
    assertThat(page("keys", "").status()).isEqualTo(200);
    host = "10.0.0.1:9121";
    assertThat(page("keys", "").status()).isEqualTo(200);
    host = "10.0.0.1.another.test";
    assertThat(page("keys", "").status()).isEqualTo(401);
  }

  @Test
  void refusesWhatItDoesNotKnow() throws IOException {
    node.start();

    for (String path :
        List.of(
            "/Console.class",
            "/../../../../logback.xml",
            "/uplot/../main.js",
            "/api/login",
            "/metrics/x")) {
      assertThat(request("GET", path, "", "").status()).as(path).isEqualTo(404);
    }
    assertThat(request("DELETE", "/", "", "").status()).isEqualTo(405);
    assertThat(page("key?key=k&database=16", "").status()).isEqualTo(400);
    assertThat(page("history?after=-1", "").status()).isEqualTo(400);
    assertThat(tryLogIn("%", "").status()).isEqualTo(400);
  }

  @Test
  void takesAPasswordOnlyWithTlsWhereClientsUseTls() throws Exception {
    Path tls = directory.resolve("tls");
    new TestCertificates(tls).make("server", "client");
    int consolePort = LocalNode.freePort();
    node.start(
        "--requirepass",
        "pw",
        "--tls-port",
        "" + LocalNode.freePort(),
        "--console-tls-port",
        "" + consolePort,
        "--tls-cert-file",
        tls + "/server.crt",
        "--tls-key-file",
        tls + "/server.key",
        "--tls-ca-cert-file",
        tls + "/ca.crt");

    assertThat(page("session", "").text())
        .contains("\"takes-password\":false,\"tls-port\":" + consolePort);
    assertThat(tryLogIn("default", "pw").status()).isEqualTo(403);
    assertThat(request("GET", "/metrics", "", "").status()).isEqualTo(200);

    port = consolePort;
    sockets = trusting(tls.resolve("ca.crt")).getSocketFactory();
    assertThat(page("overview", logIn("default", "pw")).status()).isEqualTo(200);
  }

  static SSLContext trusting(Path authority) throws Exception {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream file = Files.newInputStream(authority)) {
      store.setCertificateEntry(
          "authority", CertificateFactory.getInstance("X.509").generateCertificate(file));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  @Test
  void theSlowLogCanHideUserData() throws IOException {
    node.start("--slowlog-log-slower-than", "0");
    node.send(
        "SET hush:1 hush",
        "CONFIG SET hide-user-data-from-log yes",
        "SET hush:2 hush",
        "EVAL return 1 hush:3 hush",
        "XREAD STREAMS hush:4 0");
    String digest = Key.digest("hush:2".getBytes(UTF_8));
    assertThat(node.send("SLOWLOG GET")).contains("SET", digest).doesNotContain("hush");
    assertThat(page("slow", "").text()).contains(digest).doesNotContain("hush");
  }
}
