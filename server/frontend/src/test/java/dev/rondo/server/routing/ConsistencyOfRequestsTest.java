package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level.Named;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import dev.rondo.server.config.consistency.ConsistencyRule;
import dev.rondo.server.session.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which setting decides how many replicas a request needs; a dead node among three shows the level.
 */
final class ConsistencyOfRequestsTest {
  private static final String REFUSED = "-CLUSTERDOWN";

  private ConsistencyChoice ofReadOnly = ConsistencyChoice.NONE;
  private FrontEnds cluster;
  private FrontEnd node;

  @BeforeEach
  void open() {
    cluster = new FrontEnds(3, 3);
    node = cluster.node(0);
    cluster.ring.dead.add(cluster.node(2).id);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private static ConsistencyRule rule(String about, @Nullable Named read, @Nullable Named write) {
    return new ConsistencyRule(about, new ConsistencyChoice(read, write), null, null);
  }

  private void policy(List<ConsistencyRule> users, ConsistencyRule... patterns) {
    cluster.policy =
        new ConsistencyPolicy(Consistency.QUORUM, users, List.of(patterns), 3, ofReadOnly);
  }

  private String run(Session client, String... lines) {
    String reply = "";
    for (String line : lines) {
      if (line.startsWith("read")) {
        client.levels().readOnly(line.equals("readonly"));
      } else {
        reply = node.runAs(client, line);
      }
    }
    return reply;
  }

  private String run(String... lines) {
    return run(node.newSession(), lines);
  }

  @ParameterizedTest
  @CsvSource({
    "get all:1, -CLUSTERDOWN read=ALL",
    "set all:1 v, -CLUSTERDOWN write=ALL",
    "get other, $-1",
    "at one get all:1, $-1",
    "at r=1 set all:1 v, -CLUSTERDOWN write=ALL",
    "at w=2 set all:1 v, +OK",
    "at r=1 w=3 set other v, -CLUSTERDOWN write=3",
    "at r=1 w=3 get other, $-1",
    "mget other all:1, -CLUSTERDOWN",
    "mset other v all:1 v, -CLUSTERDOWN",
    "at r=1 mset other v all:1 v, -CLUSTERDOWN write=ALL",
    "mset other v more v, +OK"
  })
  void aPatternDecidesUnlessTheRequestDoes(String line, String reply) {
    policy(List.of(), rule("all:*", Named.ALL, Named.ALL));
    assertThat(run(line)).startsWith(reply);
    assertThat(run("at one get never")).isEqualTo("$-1\r\n");
  }

  @Test
  void theNearestDecides() {
    ofReadOnly = ConsistencyChoice.STALE_READS;
    policy(List.of(rule("default", Named.ALL, Named.TWO)), rule("key*", Named.ONE, Named.ALL));
    assertThat(run("get key")).startsWith(REFUSED + " read=ALL");
    assertThat(run("set key v")).isEqualTo("+OK\r\n");
    assertThat(run("readonly", "get key")).isEqualTo("$1\r\nv\r\n");
    assertThat(run("readonly", "consistency read all", "get key")).startsWith(REFUSED);
    assertThat(run("readonly", "consistency read all", "consistency read default", "get key"))
        .isEqualTo("$1\r\nv\r\n");
    assertThat(run("consistency all", "at one get key")).isEqualTo("$1\r\nv\r\n");
    assertThat(run("readonly", "readwrite", "get key")).startsWith(REFUSED);
    assertThat(run("readonly", "reset", "get key")).startsWith(REFUSED);
  }

  @Test
  void readOnlyLowersNoLevelWhileAMajorityIsLive() {
    assertThat(run("set session ada")).isEqualTo("+OK\r\n");
    cluster.ring.dead.clear();
    node = cluster.node(2);
    policy(List.of(), rule("all:*", Named.ALL, null));
    assertThat(run("readonly", "get session")).isEqualTo("$3\r\nada\r\n");

    cluster.ring.dead.add(cluster.node(0).id);
    assertThat(run("readonly", "get all:1")).startsWith(REFUSED + " read=ALL");
  }

  @Test
  void readOnlyLowersNoLevelWithoutAMajority() {
    assertThat(run("set session ada")).isEqualTo("+OK\r\n");
    cluster.ring.dead.add(cluster.node(1).id);

    for (String read : List.of("get session", "exists session", "mget session other")) {
      assertThat(run("readonly", read)).startsWith(REFUSED);
    }
  }

  @Test
  void withTheSettingReadOnlyReadsOneReplica() {
    ofReadOnly = ConsistencyChoice.STALE_READS;
    policy(List.of(), rule("lock*", Named.SERIAL, Named.SERIAL));
    assertThat(run("set session ada")).isEqualTo("+OK\r\n");
    cluster.ring.dead.add(cluster.node(1).id);

    assertThat(run("get session")).startsWith(REFUSED);
    assertThat(run("readonly", "get session")).isEqualTo("$3\r\nada\r\n");
    assertThat(run("readonly", "exists session")).isEqualTo(":1\r\n");
    assertThat(run("readonly", "at quorum get session")).startsWith(REFUSED);
    assertThat(run("readonly", "consistency read quorum", "get session")).startsWith(REFUSED);
    assertThat(run("readonly", "get lock")).startsWith(REFUSED);
    assertThat(run("readonly", "getdel session")).startsWith(REFUSED);
  }

  @Test
  void aTransactionTakesTheStrictestOfItsKeys() {
    policy(List.of(), rule("all{k}", Named.ALL, Named.ALL));
    assertThat(run("multi", "set {k}1 v", "exec")).isEqualTo("*1\r\n+OK\r\n");
    assertThat(run("multi", "set {k}1 v", "set all{k} v", "exec")).startsWith(REFUSED);
    assertThat(run("multi", "set {k}1 v", "set all{k} v", "at quorum exec"))
        .startsWith("-ERR Command not allowed inside a transaction");
  }

  @Test
  void levelBeforeMultiCoversTheTransaction() {
    assertThat(run("at all multi", "set k v", "exec")).startsWith(REFUSED);
    assertThat(run("consistency one", "at w=3 multi", "set k v", "exec")).startsWith(REFUSED);
    assertThat(run("watch k", "at all multi", "watch k", "set k v", "exec")).startsWith(REFUSED);
    assertThat(run("get k")).isEqualTo("$-1\r\n");
    assertThat(run("consistency all", "at quorum multi", "set k v", "exec"))
        .isEqualTo("*1\r\n+OK\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"exec", "discard", "reset"})
  void levelBeforeMultiEndsWithTheTransaction(String end) {
    assertThat(run("at all multi", end, "set k v")).isEqualTo("+OK\r\n");
    assertThat(run("at all multi", end, "multi", "set k v", "exec")).isEqualTo("*1\r\n+OK\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"consistency all", "at all set k v", "at all exec"})
  void levelInsideMultiIsRefused(String line) {
    assertThat(run("multi", line)).startsWith("-ERR Command not allowed inside a transaction");
    assertThat(run("multi", line, "set k v", "exec")).startsWith("-EXECABORT");
  }

  @Test
  void showsLevelsAndTheirSource() {
    assertThat(shown("readonly", "consistency")).startsWith("read QUORUM read-by server");
    ofReadOnly = ConsistencyChoice.STALE_READS;
    policy(List.of(rule("default", null, Named.TWO)), rule("key*", Named.ONE, Named.ALL));
    assertThat(shown("consistency"))
        .isEqualTo("read QUORUM read-by server write TWO write-by user default");
    assertThat(shown("consistency for key:1"))
        .isEqualTo("read ONE read-by pattern key* write TWO write-by user default");
    assertThat(shown("consistency for key:1 other"))
        .isEqualTo("read QUORUM read-by server write TWO write-by user default");
    assertThat(shown("readonly", "consistency"))
        .isEqualTo("read ONE read-by readonly write TWO write-by user default");
    assertThat(shown("readonly", "consistency read 2 write all", "consistency"))
        .isEqualTo("read 2 read-by connection write ALL write-by connection");
    assertThat(run("consistency for")).startsWith("-ERR unknown consistency level 'for'");
  }

  @Test
  void theErrorForAnUnknownLevelNamesEveryLevel() {
    assertThat(run("consistency most"))
        .startsWith(
            "-ERR unknown consistency level 'most', use ONE, TWO, THREE, QUORUM, ALL, LOCAL_ONE,"
                + " LOCAL_QUORUM, EACH_QUORUM, SERIAL, LOCAL_SERIAL or a number of replicas");
  }

  /** The words of a reply. */
  private String shown(String... lines) {
    return String.join(
        " ",
        run(lines).lines().filter(line -> !line.startsWith("$") && !line.startsWith("*")).toList());
  }
}
