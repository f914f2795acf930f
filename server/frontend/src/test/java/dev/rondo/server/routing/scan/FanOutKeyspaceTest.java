package dev.rondo.server.routing.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.routing.DirectNetwork;
import dev.rondo.server.routing.DirectNetwork.Fault;
import dev.rondo.server.routing.FrontEnd;
import dev.rondo.server.routing.FrontEnds;
import dev.rondo.storage.Effort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Walks through the keys of five nodes, each key having three replicas. */
final class FanOutKeyspaceTest {
  private static final int KEYS = 200;
  private static final Pattern BULK = Pattern.compile("\\$\\d+\r\n(.*?)\r\n");

  private FrontEnds cluster;
  private FrontEnd here;

  @BeforeEach
  void open() {
    cluster = new FrontEnds(5, 3);
    here = cluster.node(0);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private List<String> fill() {
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add("key:" + i);
      assertThat(here.run("set key:%d v".formatted(i))).isEqualTo("+OK\r\n");
    }
    return keys;
  }

  private static List<String> bulks(String reply) {
    return BULK.matcher(reply).results().map((MatchResult each) -> each.group(1)).toList();
  }

  private List<String> walk(FrontEnd node, String options) {
    List<String> shown = new ArrayList<>();
    String cursor = "0";
    do {
      List<String> reply = bulks(node.run("scan " + cursor + options));
      cursor = reply.getFirst();
      shown.addAll(reply.subList(1, reply.size()));
    } while (!cursor.equals("0"));
    return shown;
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " count 1", " count 7", " count 1000"})
  void aWalkShowsEachKeyOnce(String options) {
    List<String> keys = fill();
    for (FrontEnd node : cluster.nodes) {
      assertThat(node.localSize()).isLessThan(KEYS);
      // every node walks with the default count, and one with each of the others
      if (Effort.IS_FULL || options.isEmpty() || node.equals(here)) {
        assertThat(walk(node, options)).containsExactlyInAnyOrderElementsOf(keys);
      }
    }
  }

  @Test
  void aWalkThatChangesNodesGoesOn() {
    List<String> keys = fill();
    List<String> shown = new ArrayList<>();
    String cursor = "0";
    int calls = 0;
    do {
      FrontEnd node = cluster.node(calls++ % 5);
      List<String> reply = bulks(node.run("scan " + cursor));
      cursor = reply.getFirst();
      shown.addAll(reply.subList(1, reply.size()));
    } while (!cursor.equals("0"));
    assertThat(shown).containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  void filtersSeeTypesAndNames() {
    fill();
    assertThat(walk(here, " match key:1? type string")).hasSize(10);
    assertThat(walk(here, " type hash")).isEmpty();
  }

  @Test
  void anEmptyDatabaseIsScannedWithTwoRequestsToANodeAtMost() {
    assertThat(here.run("keys *")).isEqualTo("*0\r\n");

    assertThat(
            cluster.network.forwarded.stream()
                .collect(Collectors.groupingBy(DirectNetwork.Forwarded::to, Collectors.counting())))
        .hasSize(4)
        .allSatisfy((_, requests) -> assertThat(requests).isLessThanOrEqualTo(2));
  }

  @Test
  void deadNodeHidesNoKeys() {
    List<String> keys = fill();
    cluster.ring.dead.add(cluster.node(2).id);
    assertThat(walk(here, "")).containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  void anotherReplicaIsAskedWhenOneFails() {
    List<String> keys = fill();
    for (int i = 0; i < 3; i++) {
      cluster.network.faults.add(Fault.LOST);
      assertThat(bulks(cluster.node(i).run("keys *"))).containsExactlyInAnyOrderElementsOf(keys);
      cluster.network.faults.clear();
    }
  }

  @Test
  void slotsWithoutAMajorityAreAnError() {
    fill();
    cluster.ring.dead.add(cluster.node(2).id);
    cluster.ring.dead.add(cluster.node(3).id);
    assertThat(here.run("keys *")).startsWith("-CLUSTERDOWN read=QUORUM cannot be met");
  }

  @Test
  void keysAndRandomKeyReachAll() {
    assertThat(here.run("keys *")).isEqualTo("*0\r\n");
    assertThat(here.run("randomkey")).isEqualTo("$-1\r\n");
    cluster.node(3).run("set lonely v");
    for (FrontEnd node : cluster.nodes) {
      assertThat(node.run("keys lon*")).isEqualTo("*1\r\n$6\r\nlonely\r\n");
      assertThat(node.run("randomkey")).isEqualTo("$6\r\nlonely\r\n");
    }
  }

  @Test
  void theSizeIsCountedOnce() {
    fill();
    for (FrontEnd node : cluster.nodes) {
      assertThat(node.run("dbsize")).isEqualTo(":200\r\n");
    }
  }

  @Test
  void theSizeIsExactWhenANodeIsSilent() {
    fill();
    cluster.network.faults.addAll(Collections.nCopies(1, Fault.LOST));
    assertThat(here.run("dbsize")).isEqualTo(":200\r\n");
  }

  @Test
  void smallClusterAsksNoOtherNodeAtOne() {
    try (FrontEnds small = new FrontEnds(3, 3)) {
      FrontEnd node = small.node(0);
      node.run("set %s v".formatted(small.keyOf(node, "k")));
      node.run("consistency one");
      assertThat(node.run("dbsize")).isEqualTo(":1\r\n");
      assertThat(bulks(node.run("keys *"))).hasSize(1);
      assertThat(walk(node, "")).hasSize(1);
      assertThat(small.network.forwarded).isEmpty();
    }
  }
}
