package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The options of {@code rondo restore} that choose keys, with a whole node. */
final class SelectiveRestoreTest {
  private static final String FUNCTION =
      "FUNCTION LOAD \"#!lua name=lib\\nredis.register_function('f', function() return 1 end)\"";
  private static final String LATER = "4000000000000";

  @TempDir private Path directory;
  private LocalNode node;

  @BeforeEach
  void start() throws IOException {
    node = new LocalNode(directory).start("--backup-dir", directory + "/backups");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void send(String... commands) throws IOException {
    assertThat(node.send(commands).lines()).noneMatch(line -> line.startsWith("-"));
  }

  private void backUp(String... commands) throws IOException {
    send(commands);
    assertThat(node.rondo("backup").status()).isZero();
  }

  private LocalNode.Ran run(String options) {
    return node.rondo(("restore --from " + directory + "/backups " + options).split(" ", -1));
  }

  private String restore(String options) {
    LocalNode.Ran ran = run(options);
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran.out();
  }

  /** The replies without the lengths of strings and arrays, and without that to QUIT. */
  private String ask(String... commands) throws IOException {
    return node.send(commands)
        .lines()
        .filter(line -> !line.matches("[$*]\\d+"))
        .collect(Collectors.joining(" "))
        .replaceFirst(" \\+OK$", "");
  }

  @Test
  void onlyTheSelectedKeysAreRestored() throws IOException {
    backUp("MSET a:1 v b:1 v c:1 v", FUNCTION, "SELECT 1", "MSET a:2 v c:2 v");
    send("FLUSHALL", "FUNCTION FLUSH", "SET other v");

    assertThat(restore("--check --match c:*")).contains("1 parts, 2 keys");
    assertThat(restore("--database 1=5 --match a:* --match b:*"))
        .contains("1 keys, of which 1 were written");
    assertThat(run("--database 0").err()).contains("the target has 1 keys already");
    assertThat(restore("--database 0 --match a:* --match b:* --merge")).contains("2 were written");

    assertThat(
            ask(
                "EXISTS a:1 b:1 other",
                "DBSIZE",
                "FUNCTION LIST",
                "SELECT 1",
                "DBSIZE",
                "SELECT 5",
                "KEYS *"))
        .isEqualTo(":3 :3 +OK :0 +OK a:2");
  }

  @Test
  void existingKeysOfEachTypeGetTheirValuesAndKeepTheirTtls() throws IOException {
    backUp(
        "MSET string good deleted good equal good retyped good",
        "SET persisted good EX 1000",
        "HSET hash a 1 b 2",
        "SADD set a",
        "ZADD sorted 1 a",
        "RPUSH list a b",
        "XADD stream 1-1 a 1",
        "SETRANGE long 100000 good");
    String[] reads = {
      "MGET string retyped persisted",
      "HGETALL hash",
      "SMEMBERS set",
      "ZRANGE sorted 0 -1 WITHSCORES",
      "LRANGE list 0 -1",
      "XRANGE stream - +",
      "GETRANGE long 99999 -1"
    };
    String good = ask(reads);
    send(
        "MSET string bad persisted bad new bad long bad",
        "DEL deleted retyped",
        "SADD retyped bad",
        "HSET hash a bad c bad",
        "SADD set bad",
        "ZADD sorted 2 a",
        "LPUSH list bad",
        "XADD stream 2-1 a bad");
    List<String> expiring =
        List.of("string", "retyped", "hash", "set", "sorted", "list", "stream", "long");
    for (String key : expiring) {
      send("PEXPIREAT " + key + " " + LATER);
    }

    assertThat(restore("--only-existing"))
        .contains("11 keys, of which 9 were overwritten, 1 are equal and 1 no longer exist");

    assertThat(ask(reads)).isEqualTo(good);
    assertThat(ask("EXISTS deleted", "GET new", "TTL persisted")).isEqualTo(":0 bad :-1");
    for (String key : expiring) {
      assertThat(ask("PEXPIRETIME " + key)).as(key).isEqualTo(":" + LATER);
    }
    assertThat(restore("--only-existing --json"))
        .contains("\"written\":0,\"kept\":10,\"absent\":1");
  }

  @Test
  void aRenewedKeyIsOverwrittenAlthoughItHasExpiredInTheBackup() throws IOException {
    // the node's clock is behind that of the command
    node.clockOffset(Duration.ofHours(-1));
    node.start("--backup-dir", directory + "/backups", "--dir", directory + "/behind");
    backUp("SET renewed good EX 1800");
    send("SET renewed bad PXAT " + LATER);

    assertThat(restore("--check")).contains("0 keys, 1 deleted or expired");
    restore("--only-existing");

    assertThat(ask("GET renewed", "PEXPIRETIME renewed")).isEqualTo("good :" + LATER);
  }

  /** Fills a hash with 5 MB, which is restored in parts. */
  private static String large(String key) {
    return "EVAL \"for i = 1, 500 do redis.call('HSET', KEYS[1], i, string.rep('x', 10000)) end\" 1 "
        + key;
  }

  @Test
  void largeValuesFollowTheSameRules() throws IOException {
    backUp(
        large("expiring"),
        large("lasting"),
        large("deleted"),
        large("session"),
        "EXPIRE lasting 1000",
        "HSET session maxInactiveInterval 1800");
    send(
        "DEL deleted",
        "HDEL expiring 1",
        "PEXPIREAT expiring " + LATER,
        "PERSIST lasting",
        "HSET session maxInactiveInterval 0 1 bad");

    assertThat(restore("--only-existing --dry-run")).contains("3 would be overwritten");
    assertThat(ask("HLEN expiring", "PEXPIRETIME expiring")).isEqualTo(":499 :" + LATER);
    assertThat(restore("--only-existing"))
        .contains("3 were overwritten, 0 are equal and 1 no longer exist");

    assertThat(ask("HLEN expiring", "PEXPIRETIME expiring", "TTL lasting", "EXISTS deleted"))
        .isEqualTo(":500 :" + LATER + " :-1 :0");
    assertThat(ask("HGET session maxInactiveInterval", "HSTRLEN session 1")).isEqualTo("0 :10000");
  }

  @Test
  void theFieldsThatEndASpringSessionStay() throws IOException {
    List<String> keys = List.of("active", "ending", "remnant", "reformatted");
    backUp(
        keys.stream()
            .map(key -> "HSET " + key + " maxInactiveInterval 1800 lastAccessedTime 100 cart good")
            .toArray(String[]::new));
    send(
        "HSET active lastAccessedTime 200 cart bad added bad",
        // a logout whose EXPIRE has yet to arrive
        "HSET ending maxInactiveInterval 0",
        // a request that was in flight during a change of the id
        "DEL remnant",
        "HSET remnant lastAccessedTime 200",
        "HSET reformatted lastAccessedTime [Long,200]");

    restore("--only-existing");

    assertThat(
            ask(
                keys.stream()
                    .map(key -> "HMGET " + key + " maxInactiveInterval lastAccessedTime cart added")
                    .toArray(String[]::new)))
        .isEqualTo("1800 200 good $-1 0 100 good $-1 $-1 200 good $-1 1800 100 good $-1");
  }

  @Test
  void aDryRunListsTheChangesAndMakesNone() throws IOException {
    backUp("MSET changed good deleted good equal good", FUNCTION, "ACL SETUSER app");
    send("SET changed bad", "DEL deleted", "FUNCTION FLUSH", "ACL DELUSER app");

    assertThat(restore("--dry-run --only-existing --whole-keys").lines())
        .satisfiesExactly(
            line -> assertThat(line).isEqualTo("overwrite 0/changed"),
            line ->
                assertThat(line)
                    .endsWith(
                        ", dry run: 3 keys, of which 1 would be overwritten, 1 are equal and 1 no longer exist; 0 deleted or expired"));
    assertThat(restore("--dry-run --merge --whole-keys"))
        .startsWith("create 0/deleted\nrestore functions\n");
    assertThat(restore("--dry-run --replace --users"))
        .contains("overwrite 0/", "3 would be written", "2 users and 0 settings would be restored")
        .doesNotContain("changed");
    assertThat(restore("--dry-run --replace --json")).hasLineCount(1).contains("\"dry-run\":true");

    assertThat(ask("MGET changed deleted", "FUNCTION LIST", "ACL USERS"))
        .isEqualTo("bad $-1 default");
  }

  @Test
  void contradictoryOptionsAreRefused() {
    assertThat(List.of("--only-existing --merge", "--check --dry-run", "--database one"))
        .allMatch(options -> run(options).status() == 2);
  }
}
