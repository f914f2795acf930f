package dev.rondo.compat.apps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** What the console says in Chromium about the keys that fill the store. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleKeysTest {
  private static final String LARGE_KEYS = "section:has(h2:text-is('Large keys')) ";

  private RondoCluster cluster;
  private Browser browser;

  @BeforeAll
  void start() throws IOException {
    RondoProcess.requirePackaged();
    int console = RondoCluster.freePorts(1).getFirst();
    browser = new Browser(console);
    cluster =
        RondoCluster.start(
            3,
            i -> List.of("--admin-port", i == 0 ? "" + console : "0"),
            "--cluster-request-timeout",
            RondoCluster.PATIENCE_MILLIS);
    try (RawClient client = cluster.node(0).connect()) {
      client.call("CONSISTENCY", "WRITE", "ALL");
      client.callAll(IntStream.range(0, 10_000).mapToObj(i -> List.of("SET", "sess:" + i, "v")));
      client.callAll(IntStream.range(0, 2000).mapToObj(i -> List.of("SET", "shop:cart:" + i, "v")));
      client.call("SET", "shop:catalog", "v".repeat(1_000_000));
      client.call("SET", "shop:hot", "v");
      for (int i = 0; i < 6; i++) {
        client.call("SET", "export:" + i, "v".repeat(2 << 20));
      }
    }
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
  void hasNoErrors() throws IOException {
    assertThat(browser.run("problems", "")).isEmpty();
  }

  /** Loads a page anew, so that it shows nothing from before. */
  private void open(String page) throws IOException {
    browser.run("open", "logo.svg");
    browser.run("open", "#/" + page);
  }

  private void awaitRow(String prefix, String keys, String size) throws IOException {
    browser.await(
        "tr:has(.prefix:text-is('%s')):has([data-title=Keys]:text-is('%s')):has([data-title=Size]:has-text('%s'))"
            .formatted(prefix, keys, size));
  }

  private void awaitLargeKeys() throws IOException {
    open("keys");
    browser.await(LARGE_KEYS + "a.key:text-is('shop:catalog')");
    browser.await(LARGE_KEYS + "tbody tr:nth-child(7)");
  }

  @Test
  void oneLargeValueAmongSmallOnesCountsOnce() throws IOException {
    open("keys");
    awaitRow("shop:*", "2", "977 KB");
    browser.await("section:has(h2:text-is('Prefixes')) .aside:text-matches('Counted .* ago')");
  }

  @Test
  void aFewLargeKeysGetTheRowOfTheirPrefix() throws IOException {
    open("keys");
    awaitRow("export:*", "6", "12 MB");
  }

  @Test
  void largeKeysAreListedAfterAFlushOfAnotherDatabase() throws IOException {
    try (RawClient client = cluster.node(1).connect()) {
      client.call("SELECT", "5");
      assertThat(client.call("FLUSHDB").string()).isEqualTo("OK");
    }
    awaitLargeKeys();
  }

  @Test
  void largeKeysAreListedAfterARestartOfAllNodes() throws IOException {
    cluster.nodes().forEach(RondoProcess::terminate);
    cluster.nodes().forEach(RondoProcess::restart);
    cluster.awaitAllUp();
    awaitLargeKeys();
  }

  @Test
  void unknownDatabaseAdvisesNoOtherLogin() throws IOException {
    open("key?key=k&database=99");
    browser.await("[role=alert]:has-text('database')");
    assertThat(browser.texts("[role=alert] a")).isEmpty();
  }

  @Test
  @Order(Order.DEFAULT + 1)
  void countsStayTheSameWhenAFourthNodeJoins() throws IOException {
    cluster.add();
    cluster.awaitAllUp();
    open("");
    browser.await(".summary:has-text('4 of 4'):not(:has-text('ring change'))");

    open("keys");
    awaitRow("sess:*", "10K", "");
    awaitRow("shop:cart:*", "2K", "");
    awaitLargeKeys();
  }

  @Test
  @Order(Order.DEFAULT + 2)
  void overviewHasTheNumberOfAllKeys() throws IOException {
    open("");
    browser.await("#total:has-text('12,008 keys in all, counted')");
  }

  @Test
  @Order(Order.DEFAULT + 3)
  void emptyClusterSaysSo() throws IOException {
    try (RawClient client = cluster.node(0).connect()) {
      assertThat(client.call("FLUSHALL").string()).isEqualTo("OK");
    }
    open("keys");
    browser.await(".empty:text-is('There are no keys.')");
    browser.await(".empty:text-is('No value is 64 KB or larger.')");
  }
}
