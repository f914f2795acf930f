package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.groups.Tuple.tuple;
import static redis.clients.jedis.StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY;

import dev.rondo.compat.support.ClusterClientsToo;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.params.XAddParams;
import redis.clients.jedis.params.XAutoClaimParams;
import redis.clients.jedis.params.XClaimParams;
import redis.clients.jedis.params.XPendingParams;
import redis.clients.jedis.params.XReadGroupParams;
import redis.clients.jedis.params.XReadParams;
import redis.clients.jedis.params.XTrimParams;
import redis.clients.jedis.resps.StreamEntry;
import redis.clients.jedis.resps.StreamFullInfo;
import redis.clients.jedis.resps.StreamPendingEntry;

/** Streams and consumer groups, seen through Jedis. */
@ClusterClientsToo
class JedisStreamCompatTest extends JedisTestCase {
  private static final int MANY = 60;

  private static StreamEntryID id(long millis) {
    return new StreamEntryID(millis, 0);
  }

  private static List<StreamEntryID> ids(List<StreamEntry> entries) {
    return entries.stream().map(StreamEntry::getID).toList();
  }

  private void add(String key, long... times) {
    for (long millis : times) {
      jedis().xadd(key, id(millis), Map.of("n", Long.toString(millis)));
    }
  }

  @Test
  void entriesInTheirOrder() {
    StreamEntryID first = jedis().xadd("s", StreamEntryID.NEW_ENTRY, Map.of("f", "\u00e9"));
    StreamEntryID second =
        jedis().xadd("s", new XAddParams().noMkStream().maxLen(10), Map.of("f", "v"));
    assertThat(second).isGreaterThan(first);
    assertThat(jedis().xadd("none", new XAddParams().noMkStream(), Map.of("f", "v"))).isNull();
    assertThat(jedis().xlen("s")).isEqualTo(2);
    assertThat(jedis().xrange("s", "-", "+").getFirst().getFields()).containsEntry("f", "\u00e9");
    assertThat(ids(jedis().xrevrange("s", "+", "-", 1))).containsExactly(second);
    assertThat(ids(jedis().xrange("s", "(" + first, "+"))).containsExactly(second);
    assertThatThrownBy(() -> jedis().xadd("s", first, Map.of("f", "v")))
        .hasMessage(
            "ERR The ID specified in XADD is equal or smaller than the target stream top item");
    assertThat(jedis().xdel("s", first, first)).isEqualTo(1);
    assertThat(jedis().type("s")).isEqualTo("stream");
    assertThat(jedis().objectEncoding("s")).isEqualTo("stream");
    assertThat(jedis().xtrim("s", XTrimParams.xTrimParams().maxLen(0))).isEqualTo(1);
    assertThat(jedis().exists("s")).isTrue();
    assertThat(jedis().memoryUsage("s")).isPositive();
  }

  @Test
  void reading() {
    add("{t}a", 1, 2, 3);
    add("{t}b", 7);
    Map<String, List<StreamEntry>> read =
        jedis()
            .xreadAsMap(
                XReadParams.xReadParams().count(2),
                Map.of("{t}a", id(1), "{t}b", id(0), "{t}none", id(0)));
    assertThat(read).containsOnlyKeys("{t}a", "{t}b");
    assertThat(ids(read.getOrDefault("{t}a", List.of()))).containsExactly(id(2), id(3));
    assertThat(ids(read.getOrDefault("{t}b", List.of()))).containsExactly(id(7));
    assertThat(jedis().xread(XReadParams.xReadParams().block(1), Map.of("{t}a", id(3)))).isNull();
  }

  @Test
  void aGroupSharesTheWork() {
    add("s", 1, 2, 3, 4);
    assertThat(jedis().xgroupCreate("s", "g", id(0), false)).isEqualTo("OK");
    assertThatThrownBy(() -> jedis().xgroupCreate("s", "g", id(0), false))
        .hasMessage("BUSYGROUP Consumer Group name already exists");
    assertThat(read("a", 2)).containsExactly(id(1), id(2));
    assertThat(read("b", 9)).containsExactly(id(3), id(4));
    assertThat(jedis().xack("s", "g", id(1), id(9))).isEqualTo(1);
    assertThat(jedis().xpending("s", "g").getTotal()).isEqualTo(3);
    assertThat(jedis().xpending("s", "g").getConsumerMessageCount())
        .containsEntry("a", 1L)
        .containsEntry("b", 2L);
    List<StreamPendingEntry> ofB =
        jedis().xpending("s", "g", new XPendingParams("-", "+", 9).consumer("b"));
    assertThat(ofB).extracting(StreamPendingEntry::getID).containsExactly(id(3), id(4));
    assertThat(ofB).extracting(StreamPendingEntry::getDeliveredTimes).containsOnly(1L);
    assertThat(jedis().xinfoGroups("s").getFirst().getPending()).isEqualTo(3);
    assertThat(jedis().xinfoConsumers2("s", "g")).hasSize(2);
    assertThat(jedis().xgroupDelConsumer("s", "g", "b")).isEqualTo(2);
    assertThat(jedis().xgroupSetID("s", "g", id(3))).isEqualTo("OK");
    assertThat(read("a", 9)).containsExactly(id(4));
    assertThat(jedis().xgroupDestroy("s", "g")).isEqualTo(1);
    assertThatThrownBy(() -> read("a", 9))
        .hasMessage(
            "NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option");
  }

  private List<StreamEntryID> read(String consumer, int count) {
    return jedis()
        .xreadGroup(
            "g",
            consumer,
            XReadGroupParams.xReadGroupParams().count(count),
            Map.of("s", XREADGROUP_UNDELIVERED_ENTRY))
        .stream()
        .flatMap(stream -> stream.getValue().stream())
        .map(StreamEntry::getID)
        .toList();
  }

  @Test
  void pendingEntriesChangeHands() {
    add("s", 1, 2, 3);
    jedis().xgroupCreate("s", "g", id(0), false);
    read("a", 9);
    assertThat(ids(jedis().xclaim("s", "g", "b", 0, new XClaimParams().retryCount(7), id(1))))
        .containsExactly(id(1));
    assertThat(jedis().xclaimJustId("s", "g", "b", 1_000_000, new XClaimParams(), id(2))).isEmpty();
    jedis().xdel("s", id(2));
    Map.Entry<StreamEntryID, List<StreamEntry>> claimed =
        jedis().xautoclaim("s", "g", "c", 0, id(0), new XAutoClaimParams().count(2));
    assertThat(claimed.getKey()).isEqualTo(id(3));
    assertThat(ids(claimed.getValue())).containsExactly(id(1));
    assertThat(jedis().xpending("s", "g", new XPendingParams("-", "+", 9)))
        .extracting(StreamPendingEntry::getID, StreamPendingEntry::getConsumerName)
        .containsExactly(tuple(id(1), "c"), tuple(id(3), "a"));
  }

  @Test
  void isTakenAlongWithItsGroups() {
    add("{t}s", 1, 2);
    jedis().xgroupCreate("{t}s", "g", id(0), false);
    byte[] dumped = jedis().dump("{t}s");
    assertThat(jedis().restore("{t}copy", 0, dumped)).isEqualTo("OK");
    assertThat(jedis().copy("{t}s", "{t}other", false)).isTrue();
    for (String key : List.of("{t}copy", "{t}other")) {
      StreamFullInfo info = jedis().xinfoStreamFull(key);
      assertThat(ids(info.getEntries())).containsExactly(id(1), id(2));
      assertThat(info.getGroups().getFirst().getName()).isEqualTo("g");
      assertThat(jedis().xinfoStream(key).getLastGeneratedId()).isEqualTo(id(2));
    }
  }

  @Test
  void manyStreams() {
    List<String> keys = IntStream.range(0, MANY).mapToObj(i -> "stream:" + i).toList();
    try (AbstractPipeline pipeline = jedis().pipelined()) {
      keys.forEach(key -> pipeline.xadd(key, id(1), Map.of("f", key)));
    }
    keys.forEach(key ->
        assertThat(jedis().xrange(key, "-", "+").getFirst().getFields()).containsEntry("f", key));
    assertClusterClientUsedSeveralNodes(CLIENT_NAME, "xrange");
  }
}
