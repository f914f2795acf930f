package dev.rondo.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.edge.tls.TestCertificates;
import dev.rondo.storage.Prerequisites;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a login to the console begins and ends, and what it shows of other users. */
class ConsoleLoginTest {
  private static final String CHANGED = "disabled, deleted or given another password";

  @TempDir Path directory;

  private final HttpClient http = HttpClient.newHttpClient();
  private LocalNode node;
  private ConsoleClient console;

  @BeforeEach
  void create() {
    node = new LocalNode(directory);
    console = new ConsoleClient(http, node);
  }

  @AfterEach
  void stop() {
    http.close();
    node.close();
  }

  private static void assertEnded(ConsoleClient tab, String reason) throws Exception {
    HttpResponse<String> refusal = tab.get("overview");
    assertThat(refusal.statusCode()).isEqualTo(401);
    assertThat(refusal.body()).contains(reason);
    assertThat(tab.read("session")).contains(reason).doesNotContain("\"user\"");
  }

  @Test
  void aLoginStaysEndedWhenTheChangeOfItsUserIsUndone() throws Exception {
    node.start(); // an ended login must not continue as the default user
    for (String change :
        List.of("SETUSER ann off", "DELUSER ann", "SETUSER ann <old >new", "SETUSER ann nopass")) {
      node.send("ACL SETUSER ann on >old");
      ConsoleClient tab = console.logIn("ann", "old");
      node.send("ACL " + change, "ACL SETUSER ann on resetpass >old");

      assertEnded(tab, CHANGED);
      console.logIn("ann", "old").read("overview");
    }
  }

  @Test
  void aLoginEndsWithRequirepassButNotWithPermissionsOrAnUnchangedFile() throws Exception {
    Path file = Files.writeString(directory.resolve("users.acl"), "user ann on >old\n");
    node.start("--aclfile", file.toString());
    ConsoleClient ann = console.logIn("ann", "old");
    assertThat(node.send("ACL SETUSER ann +get", "ACL LOAD", "CONFIG SET requirepass pw"))
        .doesNotContain("-");
    ConsoleClient usual = console.logIn("default", "pw");

    node.send("AUTH pw", "CONFIG SET requirepass other", "CONFIG SET requirepass pw");

    assertEnded(usual, CHANGED);
    ann.read("overview");
  }

  @Test
  void aLoginEndsAfterTwelveHoursEvenIfItIsUsed() throws Exception {
    node.start("--requirepass", "pw");
    ConsoleClient tab = console.logIn("default", "pw");
    node.clockOffset(Duration.ofHours(11));
    tab.read("overview");
    ConsoleClient later = console.logIn("default", "pw");

    node.clockOffset(Duration.ofHours(12));
    assertEnded(tab, "expired after 12 hours");
    later.read("overview");

    node.clockOffset(Duration.ZERO);
    assertEnded(tab, "expired after 12 hours");
  }

  @Test
  void aLoginEndsWithARestart() throws Exception {
    node.with("--requirepass", "pw").start();
    ConsoleClient tab = console.logIn("default", "pw");
    node.start();
    assertEnded(tab, "may have restarted");
  }

  @Test
  void onlyAUserWithAclLogSeesWhoDidSomething() throws Exception {
    node.start("--slowlog-log-slower-than", "0");
    node.send(
        "ACL SETUSER carol on >pw ~* +@all",
        "ACL SETUSER oncall on >pw ~* +@all -acl|log",
        "AUTH carol pw",
        "CLIENT SETNAME laptop",
        "SET k v",
        "FLUSHALL");
    ConsoleClient oncall = console.logIn("oncall", "pw");
    String address = console.read("events").replaceAll(".*FLUSHALL from ([\\d.:]+).*", "$1");

    assertThat(console.read("overview")).contains(address, "carol");
    assertThat(console.read("slow")).contains(address, "laptop");
    assertThat(oncall.get("events").statusCode()).isEqualTo(403);
    assertThat(oncall.read("overview")).contains("A flush removed about 1 key");
    for (String page : List.of("overview", "history", "ring", "keys", "prefixes", "slow")) {
      assertThat(oncall.read(page)).as(page).doesNotContain(address, "carol", "laptop");
    }
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), node.port)) {
      client.getOutputStream().write("FLUSHALL\r\n".getBytes(UTF_8));
      assertThat(client.getInputStream().read()).isEqualTo('+');
      assertThat(console.read("clients")).contains("flushall");
      assertThat(oncall.read("clients"))
          .contains(":" + client.getLocalPort())
          .doesNotContain("flushall");
    }
  }

  @Test
  void eventsShowTheRulesOfAUserWithoutPasswordsAndHashes() throws Exception {
    String hash = "5e".repeat(32);
    node.start();
    node.send(
        "ACL SETUSER jörg on >hush #" + hash + " ~* +@all",
        "AUTH jörg hush",
        "ACL SETUSER jörg \">a hush\" <hush !" + hash + " (~a +get)",
        "ACL SETUSER \"a\\xffb\"" + " +get".repeat(25) + " off",
        "CONFIG SET requirepass hush");

    assertThat(console.logIn("default", "hush").read("events"))
        .contains(
            "ACL SETUSER jörg on >(redacted) #(redacted) ~* +@all",
            "ACL SETUSER jörg >(redacted) <(redacted) !(redacted) (~a +get)",
            "ACL SETUSER a\\\\xffb +get",
            "+get off",
            "\"user\":\"jörg\"")
        .doesNotContain("hush", hash.substring(0, 16));
  }

  @Test
  void suggestedCommandsGetTheOptionsThatTheNodeRequires() throws Exception {
    node.start();
    assertThat(console.read("overview")).contains("\"command-options\":[]");
    node.send("ACL SETUSER ann on >pw", "ACL SETUSER default off");
    assertThat(console.logIn("ann", "pw").read("overview"))
        .contains("\"command-options\":[\"--user USER\",\"--password PASSWORD\"]");
  }

  @Test
  void aLoginWorksOverTlsAndBehindAProxyThatUsesTls() throws Exception {
    Path haproxy = Prerequisites.findProgram("haproxy").orElse(Path.of("/usr/sbin/haproxy"));
    Prerequisites.require(Files.isExecutable(haproxy), "haproxy is not installed");
    Path tls = directory.resolve("tls");
    new TestCertificates(tls).make("server", "client");
    int tlsPort = LocalNode.freePort();
    int proxyPort = LocalNode.freePort();
    node.start(
        "--requirepass", "pw",
        "--tls-port", "" + LocalNode.freePort(),
        "--console-tls-port", "" + tlsPort,
        "--tls-cert-file", tls + "/server.crt",
        "--tls-key-file", tls + "/server.key",
        "--tls-ca-cert-file", tls + "/ca.crt");
    Files.writeString(
        tls.resolve("proxy.pem"),
        Files.readString(tls.resolve("server.crt")) + Files.readString(tls.resolve("server.key")));
    Path config =
        Files.writeString(
            directory.resolve("haproxy.cfg"),
            """
            defaults
              mode http
              timeout connect 60s
              timeout client 60s
              timeout server 60s
            frontend tools
              bind 127.0.0.1:%1$d ssl crt %2$s/proxy.pem
              use_backend plain if { path_beg /plain/ }
              default_backend encrypted
            backend encrypted
              http-request replace-path /rondo(/.*) \\1
              server node 127.0.0.1:%3$d ssl verify required ca-file %2$s/ca.crt
            backend plain
              http-request replace-path /plain(/.*) \\1
              http-request set-header X-Forwarded-Proto https
              server node 127.0.0.1:%4$d
            """
                .formatted(proxyPort, tls, tlsPort, node.adminPort));
    Process proxy =
        new ProcessBuilder(haproxy.toString(), "-db", "-n", "100", "-f", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("haproxy.log").toFile())
            .start();
    try (HttpClient https =
        HttpClient.newBuilder()
            .sslContext(ConsoleAccessTest.trusting(tls.resolve("ca.crt")))
            .build()) {
      String proxied = "https://127.0.0.1:" + proxyPort;
      ConsoleClient unencrypted = new ConsoleClient(https, proxied + "/plain/", "");
      LocalNode.await()
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> unencrypted.get("session").statusCode() == 200);
      assertThat(unencrypted.tryLogIn("default", "pw").statusCode()).isEqualTo(403);

      for (String home : List.of("https://127.0.0.1:" + tlsPort + "/", proxied + "/rondo/")) {
        ConsoleClient tab = new ConsoleClient(https, home, "");
        assertThat(tab.get("overview").statusCode()).isEqualTo(401);
        assertThat(tab.tryLogIn("default", "wrong").statusCode()).isEqualTo(401);
        assertThat(tab.logIn("default", "pw").read("overview")).contains("verdict");
      }
    } finally {
      proxy.destroyForcibly().waitFor();
    }
  }
}
