package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.backup.BackupRing;
import dev.rondo.server.json.Json;
import dev.rondo.storage.store.ScanChunk;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** {@code rondo status}, {@code nodes} and {@code ring}, asking a node with prepared replies. */
class ClusterViewsTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final Map<String, String> answers = new HashMap<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private ServerSocket server = unbound();

  private static ServerSocket unbound() {
    try {
      return new ServerSocket();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @BeforeEach
  void listen() throws IOException {
    server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    answers.put(
        "CLUSTER INFO",
        bulk("cluster_state:ok\r\ncluster_current_epoch:7\r\ncluster_leases_held:9000\r\n"));
    answers.put(
        "CLUSTER MEMBERS",
        "*2\r\n"
            + member("b", server.getLocalPort(), "up", "live", 9000, "r2")
            + member("a", 1, "catching-up", "down", 7384, ""));
    answers.put(
        "CLUSTER RANGES",
        "*2\r\n"
            + shard(
                "*4\r\n:0\r\n:99\r\n:9000\r\n:16383\r\n",
                shardNode(5, "online") + shardNode(6, "fail"))
            + shard("*2\r\n:100\r\n:8999\r\n", shardNode(6, "online") + shardNode(5, "loading")));
    answers.put("CLUSTER PLAN", plan("none", 0));
    answers.put(
        "INFO keyspace",
        bulk(
            "# Keyspace\r\ndb0:keys=40,expires=1,avg_ttl=0\r\ndb3:keys=2,expires=0,avg_ttl=0\r\n"));
    answers.put("INFO persistence", bulk("# Persistence\r\nunreadable_keys:3\r\n"));
    threads.execute(this::serve);
  }

  @AfterEach
  void close() throws IOException {
    server.close();
    threads.shutdownNow();
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  private static String pair(String name, String value) {
    return bulk(name) + bulk(value);
  }

  private static String member(
      String id, int port, String state, String status, int primary, String rack) {
    return "*22\r\n"
        + pair("id", id)
        + pair("ip", "127.0.0.1")
        + (bulk("port") + ":" + port + "\r\n")
        + (bulk("bus-port") + ":1234\r\n")
        + pair("state", state)
        + pair("status", status)
        + pair("rack", rack)
        + pair("data-centre", "x\"y")
        + (bulk("weight") + ":100\r\n")
        + (bulk("primary-slots") + ":" + primary + "\r\n")
        + (bulk("replica-slots") + ":5\r\n");
  }

  private static String plan(String kind, int taken) {
    return "*16\r\n"
        + pair("kind", kind)
        + pair("phase", "move")
        + (bulk("nodes") + ":3\r\n" + bulk("target-nodes") + ":4\r\n")
        + pair("waits-for", "n5")
        + (bulk("slots-taken") + ":" + taken + "\r\n" + bulk("slots-to-take") + ":400\r\n")
        + (bulk("bytes-taken") + ":2000000\r\n");
  }

  private static String shard(String slots, String nodes) {
    return "*4\r\n" + bulk("slots") + slots + bulk("nodes") + "*2\r\n" + nodes;
  }

  private static String shardNode(int port, String health) {
    return "*8\r\n"
        + pair("id", "n" + port)
        + pair("ip", "::1")
        + (bulk("port") + ":" + port + "\r\n")
        + pair("health", health);
  }

  /** Answers connections until the listener is closed. */
  private void serve() {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        threads.execute(() -> answer(socket));
      } catch (IOException e) {
        err.write("server: " + e.getMessage());
      }
    }
  }

  private void answer(Socket socket) {
    try (socket) {
      BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      for (String head = in.readLine(); head != null; head = in.readLine()) {
        StringBuilder words = new StringBuilder();
        for (int i = Integer.parseInt(head.substring(1)); i > 0; i--) {
          in.readLine();
          words.append(in.readLine()).append(' ');
        }
        // without the name and the summary of a backup
        String request = words.toString().strip().replaceFirst(" \\d{8}T\\d{9}Z( \\{.*})?", "");
        requests.add(request);
        socket
            .getOutputStream()
            .write(answers.getOrDefault(request, "-ERR what?\r\n").getBytes(UTF_8));
        socket.getOutputStream().flush();
      }
    } catch (IOException e) {
      err.write("server: " + e.getMessage());
    }
  }

  private int run(String command, String... more) {
    CommandLine line =
        RondoCli.create(
            _ -> {
              throw new AssertionError("no node is to be started");
            },
            Map.of());
    line.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
    String[] arguments = new String[more.length + 3];
    arguments[0] = command;
    arguments[1] = "--port";
    arguments[2] = Integer.toString(server.getLocalPort());
    System.arraycopy(more, 0, arguments, 3, more.length);
    return line.execute(arguments);
  }

  @Test
  void statusCountsNodesAndTheirKeys() {
    assertThat(run("status")).isZero();
    assertThat(out.toString().lines())
        .containsExactly(
            "cluster ok, ring epoch 7: 1 up, 0 suspect, 1 down",
            "",
            "address          state        status  primary-slots  replica-slots  keys"
                + "  unreadable  compared-slots  differences  leases",
            "127.0.0.1:1      catching-up  down             7384              5  -"
                + "     -           -               -            -",
            "127.0.0.1:%d  up           live             9000              5    42"
                    .formatted(server.getLocalPort())
                + "           3  -               -              9000");
  }

  @Test
  void statusShowsHowFarAChangeOfTheRingIs() {
    answers.put("CLUSTER PLAN", plan("join", 100));
    assertThat(run("status")).isZero();
    assertThat(out.toString())
        .contains(
            "join (3 -> 4 nodes), move [#######.......................] 100 of 400 slots,"
                + " 2.0 MB moved, 6.0 MB left, 0 s; waits for n5");
  }

  @Test
  void aChangeOfTheRingIsBegunWithOneCommand() {
    answers.put("CLUSTER WEIGH n5 200", "+OK\r\n");
    assertThat(run("weigh", "n5", "200", "--wait")).isZero();
    assertThat(out.toString().strip()).isEqualTo("OK");
    answers.put("CLUSTER LEAVE n6", "-ERR another change of the ring is under way\r\n");
    assertThat(run("leave", "n6")).isNotZero();
    assertThat(err.toString()).contains("another change of the ring is under way");
    answers.put("CLUSTER MYID", bulk("n7"));
    answers.put("CLUSTER LEAVE n7", "-ERR n7 cannot leave\r\n");
    assertThat(run("leave", "myself")).isNotZero();
    assertThat(err.toString()).contains("n7 cannot leave");
  }

  @Test
  void waitingForANodeToLeaveSucceedsOnlyWhenItHasLeft() {
    answers.put("CLUSTER LEAVE n5", "+OK\r\n");
    assertThat(run("leave", "n5", "--wait")).as("cancelled meanwhile").isEqualTo(1);
    assertThat(err.toString()).contains("the node is still in the ring");
    answers.put("CLUSTER LEAVE n7", "+OK\r\n");
    assertThat(run("leave", "n7", "--wait")).isZero();

    answers.put("CLUSTER MEMBERS", "*1\r\n" + member("n8", 1, "left", "down", 0, ""));
    assertThat(run("leave", "n8")).as("nothing is asked of the node again").isZero();
    assertThat(out.toString()).endsWith("the node has left the ring already\n");
  }

  /** A cluster in which the one live node stands for some of the three replicas of each key. */
  private void answerBackups(int liveReplicas) {
    List<String> replicas = List.of("b", liveReplicas > 1 ? "b" : "c", "d");
    Map<String, String> centres = Map.of("b", "", "c", "", "d", "");
    answers.put(
        "BACKUP RING",
        bulk(Json.of(new BackupRing("b", 0, List.of(replicas), centres, List.of(), true))));
    answers.put("INFO cluster", bulk("# Cluster\r\ncluster_enabled:1\r\n"));
    for (String step : List.of("PREPARE", "STEP HOLD", "STEP CUT", "COMMIT", "COMMIT KEEP 2")) {
      answers.put("BACKUP " + step, "+OK\r\n");
    }
    String part = "*4\r\n" + pair("node", "b") + bulk("bytes") + ":7\r\n";
    answers.put("BACKUP STEP WRITE", part);
    answers.put("BACKUP WRITE", part);
  }

  @Test
  void aBackupIsCompleteWithAMajorityOfEachKey() {
    answerBackups(1);
    assertThat(run("backup", "--all-nodes", "--keep=2")).isEqualTo(1);
    assertThat(out.toString()).endsWith("is NOT complete\n");
    assertThat(requests).noneMatch(request -> request.contains("KEEP"));

    answerBackups(2);
    assertThat(run("backup", "--all-nodes", "--keep=2")).isZero();
    assertThat(out.toString()).endsWith("is complete\n");
    assertThat(err.toString()).contains("unreachable nodes have no part");
    assertThat(requests).endsWith("BACKUP COMMIT", "BACKUP COMMIT KEEP 2");
  }

  @Test
  void aBackupCoversTheClusterUnasked() {
    answerBackups(1);
    assertThat(run("backup")).isEqualTo(1);
    assertThat(out.toString()).endsWith("is NOT complete\n");
  }

  @Test
  void thePartOfOneMemberIsNotReportedAsABackupOfTheCluster() {
    answerBackups(2);
    assertThat(run("backup", "--this-node")).isZero();
    assertThat(out.toString()).endsWith("is complete for this node only\n");
    assertThat(err.toString()).contains("as incomplete");

    assertThat(run("backup", "--this-node", "--json")).isZero();
    assertThat(out.toString()).contains("\"complete\":true,\"consistent\":false,\"nodes\":");
  }

  @Test
  void aSnapshotThatIsMissedAgainAndAgainWritesNothing() {
    answerBackups(2);
    answers.put("BACKUP STEP CUT", "-ERR its time has run out\r\n");
    assertThat(run("backup", "--all-nodes", "--keep=2")).isEqualTo(1);
    assertThat(out.toString()).contains("its time has run out");
    assertThat(requests).filteredOn("BACKUP PREPARE"::equals).hasSize(5);
    assertThat(requests).noneMatch(request -> request.matches(".*(WRITE|KEEP).*"));
  }

  @Test
  void aUserWhoMayNotTakeASnapshotGetsNoBackup() {
    answerBackups(2);
    answers.put(
        "BACKUP PREPARE",
        "-NOPERM User job has no permissions to run the 'backup|prepare' command\r\n");
    assertThat(run("backup", "--keep=2")).isEqualTo(1);
    assertThat(out.toString()).contains("NOPERM").endsWith("is NOT complete\n");
    assertThat(requests).noneMatch(request -> request.matches(".*(WRITE|KEEP).*"));
  }

  @Test
  void aKeyIsComparedOnItsReplicas() {
    answers.put("INFO cluster", bulk("# Cluster\r\ncluster_enabled:1\r\n"));
    answers.put(
        "CLUSTER RANGES",
        "*1\r\n"
            + shard(
                    "*2\r\n:0\r\n:16383\r\n",
                    shardNode(server.getLocalPort(), "online") + shardNode(1, "fail"))
                .replace(bulk("::1"), bulk("127.0.0.1")));
    answers.put("INFO", bulk("redis_version:7.0.0\r\n"));
    answers.put("SELECT 0", "+OK\r\n");
    answers.put(
        "ENTRY k",
        "*6\r\n"
            + pair("state", "live")
            + pair("version", "D([1,2])")
            + (bulk("created") + ":1700000000000\r\n"));

    assertThat(run("key", "k")).as(err.toString()).isZero();

    assertThat(out.toString())
        .contains(
            "slot 7629, coordinated by 127.0.0.1:%d: the replicas agree, but 1 did not answer"
                .formatted(server.getLocalPort()),
            "2023-11-14T22:13:20Z",
            "D([1,2])",
            "no answer",
            "Connection refused");
    answers.put("ENTRY k", "*-1\r\n");
    run("key", "k");
    assertThat(out.toString()).contains(": there is no such key, but");
  }

  @Test
  void aNodeAloneShowsWhatItHasUnderAKey() {
    answers.put("INFO cluster", bulk("# Cluster\r\ncluster_enabled:0\r\n"));
    answers.put("INFO", bulk("redis_version:7.0.0\r\n"));
    answers.put("SELECT 0", "+OK\r\n");
    answers.put(
        "ENTRY k",
        "*12\r\n"
            + pair("version", "D([1,2])")
            + pair("state", "live")
            + pair("type", "string")
            + (bulk("bytes") + ":89\r\n")
            + (bulk("created") + ":1700000000000\r\n")
            + (bulk("expires") + ":-1\r\n"));

    assertThat(run("key", "k")).as(err.toString()).isZero();

    assertThat(out.toString().lines())
        .containsExactly(
            "slot 7629, coordinated by 127.0.0.1:%d: the replicas agree"
                .formatted(server.getLocalPort()),
            "",
            "address          state  type    bytes  created               changed  expires  version",
            "127.0.0.1:%d  live   string     89  2023-11-14T22:13:20Z  -        -        D([1,2])"
                .formatted(server.getLocalPort()));
  }

  @Test
  void statusAsJson() {
    assertThat(run("status", "--json")).isZero();
    assertThat(out.toString())
        .isEqualToNormalizingNewlines(
            ("{\"state\":\"ok\",\"epoch\":7,\"up\":1,\"suspect\":0,\"down\":1,\"nodes\":["
                    + "{\"address\":\"127.0.0.1:1\",\"state\":\"catching-up\",\"status\":\"down\","
                    + "\"primary-slots\":7384,\"replica-slots\":5},"
                    + "{\"address\":\"127.0.0.1:%d\",\"state\":\"up\",\"status\":\"live\","
                    + "\"primary-slots\":9000,\"replica-slots\":5,\"leases\":9000,\"keys\":42,\"unreadable\":3}]}\n")
                .formatted(server.getLocalPort()));
  }

  @Test
  void nodesShowsWhatMembersSay() {
    assertThat(run("nodes")).isZero();
    assertThat(out.toString().lines().map(line -> line.replaceAll(" +", " ")))
        .containsExactly(
            "id address bus-port rack data-centre weight state status",
            "a 127.0.0.1:1 1234 - x\"y 100 catching-up down",
            "b 127.0.0.1:%d 1234 r2 x\"y 100 up live".formatted(server.getLocalPort()));
  }

  @Test
  void nodesAsJson() {
    assertThat(run("nodes", "--json")).isZero();
    assertThat(out.toString())
        .startsWith("[{\"id\":\"a\",\"address\":\"127.0.0.1:1\",\"bus-port\":1234,\"rack\":\"\",")
        .contains("\"data-centre\":\"x\\\"y\"");
  }

  @Test
  void ringShowsRangesInOrder() {
    assertThat(run("ring")).isZero();
    assertThat(out.toString().lines())
        .containsExactly(
            "first   last  count  replicas",
            "    0     99    100  [::1]:5  [::1]:6 (fail)",
            "  100   8999   8900  [::1]:6  [::1]:5 (loading)",
            " 9000  16383   7384  [::1]:5  [::1]:6 (fail)");
  }

  @Test
  void ringAsJson() {
    assertThat(run("ring", "--json")).isZero();
    assertThat(out.toString())
        .startsWith(
            "[{\"first\":0,\"last\":99,\"count\":100,\"replicas\":["
                + "{\"id\":\"n5\",\"address\":\"[::1]:5\",\"health\":\"online\"},");
  }

  @Test
  void logsInAsAUser() {
    answers.put("AUTH bob secret", "+OK\r\n");
    assertThat(run("ring", "--user", "bob", "--password", "secret")).isZero();
  }

  @Test
  void aNodeAloneSaysSoInOneLine() {
    answers.put("CLUSTER INFO", "-ERR This instance has cluster support disabled\r\n");
    assertThat(run("status")).isEqualTo(1);
    assertThat(err.toString().lines())
        .singleElement()
        .asString()
        .isEqualTo(
            "rondo: 127.0.0.1:%d: ERR This instance has cluster support disabled"
                .formatted(server.getLocalPort()));
  }

  @Test
  void aBackupWithTooFewKeysIsNotWritten() {
    answerBackups(3);
    answers.put("PING", "+PONG\r\n");
    answers.put("INFO", bulk("redis_version:7.0.0\r\n"));
    answers.put("SELECT 0", "+OK\r\n");
    answers.put("DBSIZE", ":1000\r\n");
    answers.put("BACKUP RING", bulk(Json.of(BackupRing.single("b", 3))));
    assertThat(run("backup", "--all-nodes")).as("%s after %s", err, requests).isEqualTo(1);
    assertThat(err.toString()).contains("the parts have 3 keys");
    assertThat(requests).contains("BACKUP STEP CANCEL").doesNotContain("BACKUP STEP WRITE");
  }

  @Test
  void undoFailsIfItFindsTooFewOfTheFlushedKeys() {
    answers.put(
        "UNDOFLUSH LIST",
        bulk(
            """
            {"flushes": [{"is-undone": false, "flush":
              {"time": 7, "until": 7, "databases": 1, "keys": 1000, "bytes": 1, "expires-millis": 1}}]}\
            """));
    for (int slot = 0; slot < 16384; slot += 2048) {
      answers.put(
          "UNDOFLUSH STEP 7 7 1 %d %d".formatted(ScanChunk.cursorAt(slot, 0), slot + 2047),
          bulk(
              "{\"next-cursor\": %d, \"keys\": [0, 0, 0, 10, 0, 0, 0]}"
                  .formatted(ScanChunk.cursorAt(slot + 2048, 0))));
    }

    assertThat(run("undo-flush")).isOne();
    assertThat(out.toString())
        .as(err.toString())
        .contains("80 keys restored", "920 of the estimate not found");
    assertThat(requests).noneMatch(request -> request.startsWith("UNDOFLUSH DONE"));
  }
}
