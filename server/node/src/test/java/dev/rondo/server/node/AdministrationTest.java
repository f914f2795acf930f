package dev.rondo.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.redis.lua.LuaState;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Administrative commands on three nodes. The last of them has fewer databases. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AdministrationTest {
  private static final String SCRIPT = "return KEYS[1]";
  private static final String SHA = LuaState.sha1(Bytes.of(SCRIPT));

  /** Enough for each node to coordinate one of them. */
  private static final List<String> KEYS = IntStream.range(0, 20).mapToObj(i -> "k" + i).toList();

  private final List<LocalNode> nodes = new ArrayList<>();
  private final List<Client> clients = new ArrayList<>();
  private final int directPort = LocalNode.freePort();
  private LocalNode first;

  /** A connection that stays open. */
  private final class Client {
    final Socket socket;
    final BufferedReader in;
    final String id;

    Client(int port) throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setSoTimeout(60_000);
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      clients.add(this);
      id = call("CLIENT ID").substring(1);
    }

    void send(String line) throws IOException {
      socket.getOutputStream().write((line + "\r\n").getBytes(UTF_8));
    }

    /** Returns the first line of the reply. */
    String call(String line) throws IOException {
      send(line);
      return in.readLine();
    }
  }

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    Stream.generate(() -> new LocalNode(directory)).limit(3).forEach(nodes::add);
    String seeds = nodes.stream().map(LocalNode::address).collect(Collectors.joining(","));
    first = nodes.getFirst();
    first.with("--seeds", seeds, "--direct-port", "" + directPort);
    nodes.get(1).with("--seeds", seeds);
    nodes.get(2).with("--seeds", seeds, "--databases", "8");
    startAll();
  }

  private void startAll() throws IOException {
    for (LocalNode node : nodes) {
      node.start("--cluster-request-timeout", "10000");
    }
    awaitAll();
  }

  private void awaitAll() {
    for (LocalNode node : nodes) {
      LocalNode.await().until(() -> node.send("AT ALL SET up 1").startsWith("+OK"));
    }
  }

  @AfterEach
  void closeClients() throws IOException {
    for (Client client : clients) {
      client.socket.close();
    }
    clients.clear();
  }

  @AfterAll
  void stop() {
    LocalNode.stopAll(nodes);
  }

  private List<Client> connectToEach() throws IOException {
    List<Client> each = new ArrayList<>();
    for (LocalNode node : nodes) {
      each.add(new Client(node.port));
    }
    return each;
  }

  /** Sends a command to the first node, alone or inside a transaction, and returns its reply. */
  private String run(boolean inMulti, String command) throws IOException {
    String replies =
        inMulti ? first.send("MULTI", "SET k0 v", command, "EXEC") : first.send(command);
    String before = inMulti ? "+OK\n+QUEUED\n+QUEUED\n*2\n+OK\n" : "";
    assertThat(replies).startsWith(before).endsWith("\n+OK");
    return replies.substring(before.length(), replies.length() - "\n+OK".length());
  }

  private List<String> valuesOf(String setting) throws IOException {
    List<String> values = new ArrayList<>();
    for (LocalNode node : nodes) {
      values.add(node.send("CONFIG GET " + setting).lines().toList().get(4));
    }
    return values;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void killClosesTheClientsOfAllNodes(boolean inMulti) throws IOException {
    first.send("ACL SETUSER leaked on nopass +@all");
    List<Client> leaked = connectToEach();
    for (Client client : leaked) {
      assertThat(client.call("AUTH leaked any")).isEqualTo("+OK");
    }
    List<Client> others = connectToEach();

    assertThat(run(inMulti, "CLIENT KILL USER leaked")).isEqualTo(":3");
    for (Client client : leaked) {
      assertThat(client.in.readLine()).isNull();
    }

    String byAddress = "CLIENT KILL 127.0.0.1:" + others.get(2).socket.getLocalPort();
    assertThat(run(inMulti, byAddress)).isEqualTo("+OK");
    assertThat(run(inMulti, "CLIENT KILL ID " + others.get(1).id)).isEqualTo(":1");
    assertThat(run(inMulti, "CLIENT KILL 127.0.0.1:1")).isEqualTo("-ERR No such client");
    assertThat(others.get(2).in.readLine()).isNull();
    assertThat(others.get(1).in.readLine()).isNull();
    assertThat(others.get(0).call("PING")).isEqualTo("+PONG");
  }

  @Test
  void clientThatKillsItselfGetsTheReply() throws IOException {
    Client client = new Client(first.port);

    assertThat(client.call("CLIENT KILL SKIPME no ID " + client.id)).isEqualTo(":1");
    assertThat(client.in.readLine()).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void listShowsTheClientsOfAllNodesWithDifferentIds(boolean inMulti) throws IOException {
    List<String> ids = connectToEach().stream().map(client -> client.id).toList();

    assertThat(ids).doesNotHaveDuplicates().allMatch(id -> Long.parseLong(id) < 1L << 53);
    assertThat(run(inMulti, "CLIENT LIST"))
        .contains(ids.stream().map(id -> "id=" + id + " ").toList());
    assertThat(
            run(inMulti, "CLIENT LIST ID " + ids.get(2))
                .lines()
                .filter(line -> line.startsWith("id=")))
        .singleElement(InstanceOfAssertFactories.STRING)
        .contains(" laddr=" + nodes.get(2).address() + " ");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pauseHoldsBackTheWritesOfAllNodes(boolean inMulti) throws IOException {
    List<Client> writers = connectToEach();

    assertThat(run(inMulti, "CLIENT PAUSE 600000 WRITE")).isEqualTo("+OK");
    try {
      for (int i = 0; i < nodes.size(); i++) {
        LocalNode node = nodes.get(i);
        writers.get(i).send("SET paused v");
        LocalNode.await().until(() -> node.send("INFO clients").contains("blocked_clients:1"));
      }
    } finally {
      assertThat(nodes.get(1).send("MULTI", "CLIENT UNPAUSE", "EXEC")).endsWith("*1\n+OK\n+OK");
    }
    for (Client writer : writers) {
      assertThat(writer.in.readLine()).isEqualTo("+OK");
    }
  }

  @Test
  void unblockFindsTheClientOfAnotherNode() throws IOException {
    Client waiting = new Client(nodes.get(1).port);
    waiting.send("BLPOP nothing 0");
    LocalNode.await().until(() -> run(false, "CLIENT LIST ID " + waiting.id).contains(" flags=b "));

    assertThat(run(false, "CLIENT UNBLOCK " + waiting.id + " ERROR")).isEqualTo(":1");
    assertThat(waiting.in.readLine()).startsWith("-UNBLOCKED");
    assertThat(run(false, "CLIENT UNBLOCK " + waiting.id)).isEqualTo(":0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void configSetChangesAllNodesOrNone(boolean inMulti) throws IOException {
    String length = inMulti ? "11" : "12";
    assertThat(run(inMulti, "CONFIG SET acllog-max-len " + length + " dbfilename own.rdb"))
        .isEqualTo("+OK");
    assertThat(valuesOf("acllog-max-len")).containsOnly(length);
    assertThat(valuesOf("dbfilename")).containsExactly("own.rdb", "dump.rdb", "dump.rdb");

    String changes = " acllog-max-len 13 dbfilename other.rdb maxmemory-database \"9 limit=1gb\"";
    assertThat(run(inMulti, "CONFIG SET" + changes))
        .startsWith("-ERR CONFIG SET failed")
        .contains("there is no database 9, the last one is 7 (node ")
        .isEqualTo(run(inMulti, "CONFIG CHECK" + changes));
    assertThat(run(inMulti, "CONFIG CHECK acllog-max-len 14")).isEqualTo("+OK");
    assertThat(valuesOf("acllog-max-len")).containsOnly(length);
    assertThat(valuesOf("dbfilename")).containsExactly("own.rdb", "dump.rdb", "dump.rdb");
    assertThat(valuesOf("maxmemory-database")).containsOnly("");
  }

  @Test
  void transactionKeepsTheOrderOfItsAdministrativeCommands() throws IOException {
    String get = "CONFIG GET lfu-log-factor";

    assertThat(first.send("MULTI", get, "CONFIG SET lfu-log-factor 3", "ECHO x", get, "EXEC"))
        .endsWith(
            "*4\n*2\n$14\nlfu-log-factor\n$2\n10\n+OK\n$1\nx\n*2\n$14\nlfu-log-factor\n$1\n3\n+OK");
  }

  @Test
  void transactionThatDoesNotRunChangesNothing() throws IOException {
    for (String key : KEYS) {
      assertThat(
              first.send(
                  "WATCH " + key,
                  "APPEND " + key + " x",
                  "MULTI",
                  "CONFIG SET lfu-decay-time 9",
                  "EXEC"))
          .endsWith("*-1\n+OK");
    }
    assertThat(valuesOf("lfu-decay-time")).containsOnly("1");
  }

  @Test
  void valueLastsUntilAllNodesHaveStopped() throws IOException {
    LocalNode second = nodes.get(1);
    second.stop();
    assertThat(run(false, "CONFIG SET slowlog-max-len 77")).isEqualTo("+OK");
    second.start("--slowlog-max-len", "5");
    LocalNode.await()
        .untilAsserted(() -> assertThat(valuesOf("slowlog-max-len")).containsOnly("77"));

    LocalNode.stopAll(nodes);
    startAll();
    assertThat(valuesOf("slowlog-max-len")).containsOnly("128");
  }

  @Test
  void directPortAndThisNodeAddressOneNode() throws IOException {
    Client direct = new Client(directPort);
    Client far = new Client(nodes.get(2).port);

    assertThat(direct.call("CONFIG SET maxmemory-samples 6")).isEqualTo("+OK");
    assertThat(nodes.get(1).send("THISNODE CONFIG SET maxmemory-samples 7")).startsWith("+OK");
    assertThat(valuesOf("maxmemory-samples")).containsExactly("6", "7", "5");
    assertThat(direct.call("CLIENT KILL ID " + far.id)).isEqualTo(":0");
    assertThat(run(false, "THISNODE CLIENT LIST"))
        .contains("id=" + direct.id)
        .doesNotContain("id=" + far.id);

    assertThat(run(false, "CONFIG SET maxmemory-samples 6")).isEqualTo("+OK");
    assertThat(valuesOf("maxmemory-samples")).containsOnly("6");
  }

  @Test
  void someSettingsCannotDiffer() throws IOException {
    assertThat(run(false, "THISNODE CONFIG SET notify-keyspace-events Ex"))
        .endsWith("omit THISNODE");
    assertThat(new Client(directPort).call("CONFIG SET notify-keyspace-events Ex"))
        .isEqualTo("+OK");
    assertThat(valuesOf("notify-keyspace-events")).containsOnly("xE");
  }

  @Test
  void thisNodeNeedsTheRightsOfItsCommandAndRefusesOthers() throws IOException {
    assertThat(run(false, "THISNODE KEYS *")).startsWith("-ERR THISNODE is only for");
    assertThat(run(false, "THISNODE THISNODE CLIENT LIST")).startsWith("-ERR THISNODE is only for");
    assertThat(run(false, "THISNODE nosuch")).startsWith("-ERR unknown command 'nosuch'");
    assertThat(
            first
                .send(
                    "ACL SETUSER app on nopass +@all -config|set",
                    "AUTH app any",
                    "THISNODE CONFIG SET timeout 9",
                    "CONFIG CHECK timeout 9")
                .lines())
        .filteredOn(line -> line.startsWith("-NOPERM"))
        .hasSize(2);
  }

  @Test
  void scriptLoadAndFlushInsideMultiConcernAllNodes() throws IOException {
    for (String key : KEYS) {
      String call = "EVALSHA " + SHA + " 1 " + key;
      String result = "$" + key.length() + "\n" + key + "\n";
      String unknown = "-NOSCRIPT No matching script. Please use EVAL.\n";

      assertThat(first.send("MULTI", call, "SCRIPT LOAD \"" + SCRIPT + "\"", call, "EXEC"))
          .endsWith("*3\n" + unknown + "$40\n" + SHA + "\n" + result + "+OK");
      assertScriptIsKnown(1);
      assertThat(first.send("MULTI", call, "SCRIPT FLUSH", call, "EXEC"))
          .endsWith("*3\n" + result + "+OK\n" + unknown + "+OK");
      assertScriptIsKnown(0);
    }
  }

  private void assertScriptIsKnown(int isKnown) throws IOException {
    for (LocalNode node : nodes) {
      assertThat(node.send("SCRIPT EXISTS " + SHA)).startsWith("*1\n:" + isKnown);
    }
  }

  @Test
  void scriptKillReachesTheNodeThatRunsTheScript() throws IOException {
    assertThat(run(false, "SCRIPT KILL")).startsWith("-NOTBUSY");
    assertThat(run(false, "CONFIG SET busy-reply-threshold 100")).isEqualTo("+OK");
    Client looping = new Client(nodes.get(1).port);
    looping.send("EVAL \"while true do end\" 0");

    LocalNode.await().until(() -> run(false, "FUNCTION KILL").startsWith("-BUSY"));
    assertThat(run(false, "SCRIPT KILL")).isEqualTo("+OK");
    assertThat(looping.in.readLine()).contains("Script killed");
    assertThat(run(false, "CONFIG UNSHARE busy-reply-threshold")).isEqualTo(":1");
    assertThat(valuesOf("busy-reply-threshold")).containsOnly("5000");
  }
}
