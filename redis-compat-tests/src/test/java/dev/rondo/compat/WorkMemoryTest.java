package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.ExtremeClient.Filled;
import dev.rondo.compat.ExtremeClient.Many;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Short commands whose work would gather more of a collection than a node of 512 MB has room for.
 * Each is refused without an effect, and the same command on a smaller part works.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(300)
class WorkMemoryTest {
  private static final String NO_ROOM = "-OOM node-memory has no room for the request";
  private static final String PADDING = "x".repeat(20_000);

  private static RondoProcess node;

  private ExtremeClient client;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    node = RondoProcess.startWithMemory("512mb");
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  @BeforeEach
  void connect() throws IOException {
    client = new ExtremeClient(node.address());
    assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
  }

  @AfterEach
  void assertNothingStaysCharged() throws IOException {
    client.close();
    MemoryLimitsTest.awaitNoCharge(node);
  }

  private String call(String command) throws IOException {
    return client.call((Object[]) command.split(" "));
  }

  private void fill(int commands, IntFunction<List<Object>> command) throws IOException {
    for (int i = 0; i < commands; i++) {
      assertThat(client.call(command.apply(i).toArray())).doesNotStartWith("-");
    }
  }

  private void assertRefused(String... commands) throws IOException {
    for (String command : commands) {
      assertThat(call(command)).as(command).startsWith(NO_ROOM);
    }
  }

  @Test
  void membersOfSets() throws IOException {
    fill(50, n -> List.of("SADD", "set", new Many(50, i -> n + ":" + i + PADDING)));
    assertRefused(
        "SUNION set other",
        "SINTER set set",
        "SDIFF set other",
        "SUNIONSTORE other set",
        "SPOP set 2500",
        "ZUNION 2 set other",
        "ZINTER 2 set set",
        "ZDIFF 2 set other");
    assertThat(call("SINTERCARD 2 set set")).isEqualTo(":2500");
    assertThat(call("ZINTERCARD 2 set set")).isEqualTo(":2500");
    assertThat(call("SRANDMEMBER set 2500")).isEqualTo("*2500");
    assertThat(call("SPOP set 700")).isEqualTo("*700");
    assertThat(call("SUNION set other")).isEqualTo("*1800");
  }

  @Test
  void membersOfASortedSet() throws IOException {
    fill(
        50,
        n ->
            List.of("GEOADD", "places", new Many(150, i -> i % 3 < 2 ? 1 : n + ":" + i + PADDING)));
    assertRefused(
        "GEOSEARCH places FROMLONLAT 1 1 BYRADIUS 1 km",
        "GEOSEARCHSTORE other places FROMLONLAT 1 1 BYRADIUS 1 km",
        "ZRANGESTORE other places 0 -1",
        "ZPOPMIN places 2500",
        "BZMPOP 0 1 places MAX COUNT 2500");
    assertThat(call("ZRANGE places 0 -1")).isEqualTo("*2500");
    assertThat(call("ZRANDMEMBER places 2500")).isEqualTo("*2500");
    assertThat(call("GEOSEARCH places FROMLONLAT 1 1 BYRADIUS 1 km COUNT 1200 ANY"))
        .isEqualTo("*1200");
  }

  @Test
  void itemsOfAListThatIsLargerThanTheHeap() throws IOException {
    fill(220, _ -> List.of("RPUSH", "list", new Many(10, _ -> new Filled(100_000))));
    assertRefused("LPOP list 2200", "LMPOP 1 list RIGHT COUNT 2200");
    assertThat(call("LPOP list 700")).isEqualTo("*700");
    assertThat(call("LLEN list")).isEqualTo(":1500");
  }

  @Test
  void entriesOfAStream() throws IOException {
    fill(1000, _ -> List.of("XADD", "stream", "*", "field", new Filled(100_000)));
    call("XGROUP CREATE stream group 0");
    assertRefused("XREAD STREAMS stream 0", "XREADGROUP GROUP group me STREAMS stream >");
    for (int i = 0; i < 2; i++) {
      assertThat(call("XREADGROUP GROUP group me COUNT 500 STREAMS stream >")).isEqualTo("*1");
    }
    assertRefused(
        "XREADGROUP GROUP group me STREAMS stream 0", "XAUTOCLAIM stream group you 0 0 COUNT 1000");
    assertThat(call("XINFO STREAM stream FULL COUNT 0"))
        .startsWith("-OOM node-memory has no room for the reply");
    assertThat(call("XPENDING stream group - + 2000 me")).isEqualTo("*1000");
  }

  @Test
  void fieldsOfAHash() throws IOException {
    fill(200, i -> List.of("HSET", "hash", i, new Filled(500_000)));
    Many all = new Many(200, i -> i);
    assertThat(client.call("HGETDEL", "hash", "FIELDS", 200, all)).startsWith(NO_ROOM);
    assertThat(client.call("HEXPIRE", "hash", 1000, "FIELDS", 200, all)).startsWith(NO_ROOM);
    assertThat(client.call("HGETEX", "hash", "FIELDS", 500, new Many(500, _ -> 0)))
        .startsWith(NO_ROOM);
    assertThat(client.call("HEXPIRE", "hash", 1000, "FIELDS", 35, new Many(35, i -> i)))
        .isEqualTo("*35");
    assertThat(client.call("HGETDEL", "hash", "FIELDS", 100, new Many(100, i -> i)))
        .isEqualTo("*100");
  }

  @Test
  void stringThatIsWrittenAgain() throws IOException {
    client.call("SET", "string", new Filled(24 << 20));
    assertThat(client.call("APPEND", "string", new Filled(8 << 20))).startsWith(NO_ROOM);
    assertRefused("BITOP NOT other string");
    assertThat(call("APPEND string x")).isEqualTo(":" + ((24 << 20) + 1));
  }

  @Test
  void namesOfKeys() throws IOException {
    fill(50, n -> List.of("MSET", new Many(100, i -> i % 2 == 0 ? n + ":" + i + PADDING : 1)));
    assertRefused("KEYS *", "SCAN 0 COUNT 5000");
    assertThat(call("KEYS [1-3]?:*")).isEqualTo("*1500");
  }

  @Test
  void patternsOfSort() throws IOException {
    client.call("RPUSH", "list", new Many(50_000, i -> i));
    assertThat(client.call("SORT", "list", new Many(2000, i -> i % 2 == 0 ? "GET" : "none")))
        .startsWith(NO_ROOM);
    assertThat(client.call("SORT", "list", new Many(200, i -> i % 2 == 0 ? "GET" : i + ":*")))
        .startsWith(NO_ROOM);
    assertThat(call("SORT list BY weight:* GET #")).isEqualTo("*50000");
  }

  @Test
  void editsOfOneCommandOrTransaction() throws IOException {
    fill(5, _ -> List.of("RPUSH", "list", new Many(100_000, i -> i)));
    assertRefused("LTRIM list 250000 -1", "LPOP list 200000");
    call("MULTI");
    for (int i = 0; i < 250; i++) {
      call("LTRIM list 1000 -1");
    }
    assertThat(call("EXEC")).startsWith(NO_ROOM);
    assertThat(call("LLEN list")).isEqualTo(":500000");
    assertThat(call("LTRIM list 190000 -1")).isEqualTo("+OK");
    assertThat(call("LPOP list 150000")).isEqualTo("*150000");
  }

  @Test
  void editsOfManyClientsAtOnce() throws IOException {
    List<ExtremeClient> many = new ArrayList<>();
    fill(6, n -> List.of("RPUSH", "list" + n, new Many(150_000, i -> i)));
    for (int n = 0; n < 6; n++) {
      many.add(new ExtremeClient(node.address()));
      many.get(n).send("LPOP", "list" + n, 149_999);
      many.get(n).flush();
    }
    for (int n = 0; n < 6; n++) {
      try (ExtremeClient each = many.get(n)) {
        boolean isRefused = each.read().startsWith("-BUSY node-memory has no room");
        assertThat(call("LLEN list" + n)).isEqualTo(isRefused ? ":150000" : ":1");
      }
    }
  }
}
