package dev.rondo.compat.apps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The console in Chromium, used by keyboard alone and through a reverse proxy. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleTest {
  private static final String PASSWORD = "pä ss&word";
  private static final String MARKUP = "<img/src=x/onerror=alert(1)>";
  private static final String VALUE = "s3cret-value";

  private RondoCluster cluster;
  private Browser browser;

  @BeforeAll
  void logIn() throws IOException {
    RondoProcess.requirePackaged();
    List<Integer> consoles = RondoCluster.freePorts(3);
    browser = new Browser(consoles.getFirst());
    cluster =
        RondoCluster.start(
            3,
            i ->
                List.of(
                    "--admin-port",
                    "" + consoles.get(i),
                    "--data-centre",
                    "east",
                    "--rack",
                    "r" + i),
            "--requirepass",
            "pw",
            "--slowlog-log-slower-than",
            "0",
            "--min-free-disk",
            "1mb");
    try (RawClient client = connect(0)) {
      client.call(
          "ACL",
          "SETUSER",
          "ann",
          "on",
          ">" + new String(PASSWORD.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1),
          "~*",
          "+@all");
    }

    browser.run("open", "");
    enter("[name=password]", "wrong");
    browser.await("[role=alert]:has-text('the password is wrong')");
    browser.run("type", PASSWORD);
    enter("[name=user]", "ann");
    browser.await("#verdict");
  }

  @AfterAll
  void stop() {
    if (browser != null) {
      browser.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @AfterEach
  void loadsNothingElseAndHasNoErrors() throws IOException {
    assertThat(browser.run("problems", "")).isEmpty();
  }

  private RawClient connect(int node) {
    RawClient client = cluster.node(node).connect();
    client.call("AUTH", "pw");
    return client;
  }

  private void enter(String field, String text) throws IOException {
    browser.tabTo(field);
    browser.run("type", text);
    browser.run("press", "Enter");
  }

  private void goTo(String page) throws IOException {
    enter("nav [href='#/" + page + "']", "");
    browser.await("#page-" + page);
  }

  private void awaitVerdict(String verdict) throws IOException {
    browser.await("#status:has-text('" + verdict + "')");
  }

  @Test
  void theVerdictChangesWhenANodeIsKilledAndWhenItReturns() throws IOException {
    goTo("");
    browser.await("#verdict:has-text('Safe')");
    assertThat(browser.texts(".node .node-name"))
        .containsExactlyElementsOf(
            cluster.nodes().stream().map(node -> "127.0.0.1:" + node.port()).toList());
    assertThat(browser.texts(".centre h3, .rack"))
        .containsExactly("Data centre east", "Rack r0", "Rack r1", "Rack r2");
    browser.await(".graph.keys strong:text-matches('[0-9]')");
    browser.await(".graph.disk canvas");
    browser.await(".graph.requests strong:text-matches('[0-9]')");

    cluster.node(2).kill9();
    browser.await("#verdict:has-text('At risk')");
    browser.await(".found:has-text('127.0.0.1:" + cluster.node(2).port() + " is down.')");
    browser.await(".may-stop:has-text('Do not stop.')");
    browser.await(".may-stop:has-text('Down since')");
    browser.await(".details:has-text('No backup')");
    String colour = "getComputedStyle(document.querySelector('.node.down %s')).color";
    assertThat(browser.run("evaluate", colour.formatted(".may-stop strong")))
        .isEqualTo(browser.run("evaluate", colour.formatted(".badge")));
    goTo("events");
    browser.await("tr:has-text('is down.') [data-title='Recorded by']:has-text('127.0.0.1:')");
    goTo("ring");
    browser.await("tr:has-text('2 none to spare'):has-text('16,384')");

    cluster.node(2).restart();
    browser.await("tr:has-text('3 one more may fail'):has-text('16,384')");
    awaitVerdict("Safe");
  }

  @Test
  void aNodesPageHasItsMemoryErrorsAndPeersInEachRange() throws IOException {
    awaitVerdict("Safe");
    try (RawClient client = connect(1)) {
      client.call("CLIENT", "SETNAME", "asking");
      IntStream.range(0, 3).forEach(_ -> client.call("EVAL", "return {err='MADEUP text'}", "0"));
      goTo("");
      browser.await("tr:has-text('OTHER') [data-title=Replies]:has(:text-is('3'))");
      assertThat(browser.texts(".graph.disk figcaption"))
          .singleElement()
          .asString()
          .endsWith("largest node");
      assertThat(browser.texts(".node dt"))
          .contains("Memory", "Leases")
          .doesNotContain("Lease share");

      String address = "127.0.0.1:" + cluster.node(1).port();
      enter(".nodes > li:nth-child(2) .node-name", "");
      browser.await("#page-node h1:text-is('" + address + "')");
      browser.await(".graph.memory strong:text-matches('[0-9] MB')");
      assertThat(browser.texts("tr:has([data-title='Round trip']) .node-name"))
          .hasSize(2)
          .doesNotContain(address);
      enter("#range-24h", "");
      browser.await("h2:text-is('Errors in the last 24 hours')");
      enter("#range-1h", "");
      browser.await("h2:text-is('Last hour')");

      enter(".heading [href^='#/clients']", "");
      browser.await("#page-clients td:has-text('asking')");
      assertThat(browser.texts("td .node-name")).containsOnly(address);
    }
  }

  @Test
  void keysAreGroupedByPrefixAndCountedOnce() throws IOException {
    awaitVerdict("Safe");
    try (RawClient client = connect(0)) {
      for (int i = 0; i < 40; i++) {
        String ttl = i % 4 == 0 ? "KEEPTTL" : "EX 1000";
        client.call("AT ALL SET cart:9f3a77c01be24d%d v %s".formatted(i, ttl).split(" "));
      }
    }
    goTo("keys");
    browser.await(
        "tr:has(.prefix:text-is('cart:*')):has(td:text-is('40')):has(td:text-is('25 %'))");
  }

  @Test
  void aLongEventDoesNotBreakTheNameOfItsUser() throws IOException {
    try (RawClient client = connect(0)) {
      client.call("ACL", "SETUSER", "bob" + "-long".repeat(36));
    }
    goTo("events");
    browser.await("tr:has-text('bob') .name:text-is('default')");
    String lines = "[...document.querySelectorAll('td .name')].map((name) => name.offsetHeight)";
    assertThat(browser.run("evaluate", "new Set(" + lines + ").size")).isEqualTo("1");
  }

  @Test
  void showsTheLivingNodesWhileOneHangsAndSaysWhenItsOwnDoes() throws IOException {
    try (RawClient client = connect(1)) {
      client.call("CLIENT", "SETNAME", "living");
      cluster.signal(2, "STOP");
      try {
        goTo("clients");
        browser.await("#page-clients:has-text('living'):has-text('No answer from')");
        awaitVerdict("At risk");
      } finally {
        cluster.signal(2, "CONT");
      }
    }
    awaitVerdict("Safe");

    cluster.signal(0, "STOP");
    try {
      awaitVerdict("No answer");
      browser.await(".stale [role=alert]:has-text('does not answer')");
    } finally {
      cluster.signal(0, "CONT");
    }
    awaitVerdict("Safe");
  }

  @Test
  void namesStayTextAndEveryPageFitsAPhone() throws IOException {
    String key = "session:" + MARKUP + "x".repeat(80);
    awaitVerdict("Safe");
    browser.run("width", "360");
    try (RawClient client = connect(1)) {
      client.call("CLIENT", "SETNAME", MARKUP);
      client.call("AT", "ALL", "SET", key, VALUE.repeat(10_000));

      assertMaskedUntilRevealed(key);
      for (String page : List.of("clients", "slow", "keys")) {
        goTo(page);
        browser.await("td:has-text('" + MARKUP + "')");
        assertPlainAndNarrow();
      }
      enter("[name=key]", key);
      browser.await("[role=alert]:has-text('The replicas agree.')");
      assertThat(browser.texts("h1")).containsExactly(key);
      assertThat(browser.texts("td .badge")).containsExactly("Live", "Live", "Live");
      browser.await(".version summary:has-text('A, on 3 of 3')");
      assertPlainAndNarrow();

      goTo("ring");
      browser.await(".picture path.ok");
      assertPlainAndNarrow();
      goTo("");
      browser.await("canvas");
      assertPlainAndNarrow();
      enter(".node .node-name", "");
      browser.await("#page-node canvas");
      assertPlainAndNarrow();
    } finally {
      browser.run("width", "1280");
    }
  }

  private void assertMaskedUntilRevealed(String key) throws IOException {
    for (String page : List.of("slow", "keys", "key")) {
      if (page.equals("key")) {
        enter("[name=key]", key);
      } else {
        goTo(page);
      }
      browser.await("#page-" + page + " .key:text-matches('^session:.{4}xxxx$')");
      assertThat(browser.run("evaluate", "location.href + document.body.innerHTML"))
          .doesNotContain("xxxxxxxxxxxx");
    }
    enter("#reveal", "");
  }

  private void assertPlainAndNarrow() throws IOException {
    assertThat(browser.run("evaluate", "document.querySelectorAll('main img').length"))
        .isEqualTo("0");
    assertThat(browser.run("evaluate", "document.body.innerHTML")).doesNotContain(VALUE);
    assertThat(browser.run("evaluate", "document.documentElement.scrollWidth")).isEqualTo("360");
    assertThat(
            browser.run(
                "evaluate",
                "[...document.querySelectorAll('nav a')].every((tab) => tab.getBoundingClientRect().right <= 360)"))
        .isEqualTo("true");
  }
}
