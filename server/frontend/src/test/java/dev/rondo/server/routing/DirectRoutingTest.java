package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.acl.Account;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.keyspace.events.KeyNotification;
import dev.rondo.server.session.Session;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the clients of the direct port see, in a cluster of four with three replicas. */
final class DirectRoutingTest {
  private static final String OK = "+OK\r\n";

  private final FrontEnds cluster = new FrontEnds(4, 3);
  private final FrontEnd here = cluster.node(0);
  private final FrontEnd there = cluster.node(3);
  private final String ours = cluster.keyOf(here, "a");

  /** This node is its second replica. */
  private final String theirs = cluster.keyOf(there, "b");

  private final String moved = "-MOVED " + Slots.of(Bytes.of(theirs)) + " 127.0.0.1:7003\r\n";
  private final Session client = direct(new ArrayList<>());

  @AfterEach
  void close() {
    cluster.close();
  }

  private Session direct(List<String> pushed) {
    Session session =
        new Session(
            here.directClients.nextId(),
            new RecordingConnection(pushed, true),
            0,
            Account.unrestricted());
    here.directClients.add(session);
    return session;
  }

  private String run(String line) {
    return here.runAs(client, line.replace("THEIRS", theirs).replace("OURS", ours));
  }

  private void tick(int times) {
    IntStream.range(0, times).forEach(_ -> here.slotMaps.tick());
  }

  private void settle() {
    tick(SlotMasters.STABLE_TICKS + 1);
  }

  @Test
  void forwardsUntilTheMasterIsStable() {
    tick(SlotMasters.STABLE_TICKS);
    assertThat(run("set THEIRS 1")).isEqualTo(OK);
    tick(1);
    assertThat(run("set THEIRS 2")).isEqualTo(moved);
    assertThat(run("set OURS 2")).isEqualTo(OK);
    assertThat(here.run("get " + theirs)).as("a plain client").isEqualTo("$1\r\n1\r\n");
    assertThat(here.routing.forwardedCommands()).isEqualTo(2);
    assertThat(here.routing.localCommands()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"get THEIRS", "at one get THEIRS", "mget THEIRS {THEIRS}x", "blpop THEIRS 0"})
  void redirectsCommandsOfOneSlot(String line) {
    settle();
    assertThat(run(line)).isEqualTo(moved);
  }

  @ParameterizedTest
  @ValueSource(strings = {"mset THEIRS 1 OURS 2", "ping", "spublish THEIRS m", "ssubscribe THEIRS"})
  void runsOtherCommands(String line) {
    settle();
    assertThat(run(line)).doesNotStartWith("-");
  }

  @Test
  void transactionsAndWatchingClientsAreNotRedirected() {
    settle();
    assertThat(run("watch THEIRS")).isEqualTo(OK);
    assertThat(run("get THEIRS")).isEqualTo("$-1\r\n");
    run("multi");
    assertThat(run("incr THEIRS")).isEqualTo("+QUEUED\r\n");
    assertThat(run("exec")).isEqualTo("*1\r\n:1\r\n");
    run("multi");
    run("incr THEIRS");
    assertThat(run("exec")).isEqualTo("*1\r\n:2\r\n");
    assertThat(run("get THEIRS")).isEqualTo(moved);
  }

  @Test
  void aReplicaServesReadsAfterReadonly() {
    settle();
    client.levels().readOnly(true);
    assertThat(run("get THEIRS")).isEqualTo("$-1\r\n");
    assertThat(run("set THEIRS v")).isEqualTo(moved);
    assertThat(run("get " + cluster.keyOf(cluster.node(1), "no-copy-here"))).startsWith("-MOVED");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dead", "cold", "catching up"})
  void redirectionsToAnImpairedMasterStopAtOnceAndResumeLate(String impairment) {
    var impaired =
        switch (impairment) {
          case "dead" -> cluster.ring.dead;
          case "cold" -> cluster.ring.cold;
          default -> cluster.ring.laggards;
        };
    settle();
    impaired.add(there.id);
    assertThat(run("set THEIRS v")).isEqualTo(OK);
    tick(1);
    impaired.clear();
    tick(SlotMasters.STABLE_TICKS);
    assertThat(run("set THEIRS v")).isEqualTo(OK);
    tick(1);
    assertThat(run("set THEIRS v")).isEqualTo(moved);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDrainingNodeRedirectsTheSlotsThatItHasHandedOver(boolean isSuccessorCold) {
    settle();
    here.slotMaps.drain();
    cluster.ring.laggards.add(here.id);
    if (isSuccessorCold) {
      cluster.nodes.forEach(node -> cluster.ring.cold.add(node.id));
    }
    tick(SlotMasters.DRAINING_TICKS);
    assertThat(run("set OURS v")).as("the successor may still redirect back").isEqualTo(OK);
    tick(1);
    assertThat(run("set OURS v")).startsWith("-MOVED").endsWith(":7001\r\n");
    client.levels().readOnly(true);
    assertThat(run("get OURS")).startsWith("-MOVED");
    assertThat(here.run("get " + ours)).as("a plain client").isEqualTo("$1\r\nv\r\n");
  }

  @Test
  void aDrainingNodeServesTheSlotsThatItStillCoordinates() {
    here.slotMaps.drain();
    cluster.ring.cold.add(here.id);
    cluster.ring.leaseholder = here.id;
    settle();
    assertThat(run("set OURS v")).isEqualTo(OK);
  }

  @Test
  void aColdMasterGetsNoRedirectionsEvenIfAllReplicasAreCold() {
    cluster.nodes.forEach(node -> cluster.ring.cold.add(node.id));
    settle();
    assertThat(run("set THEIRS v")).isEqualTo(OK);
  }

  @Test
  void aMasterWithoutTheLeaseGetsNoRedirections() {
    cluster.ring.leaseholder = here.id;
    settle();
    assertThat(run("set THEIRS v")).isEqualTo(OK);
  }

  @Test
  void scansAndCountsCoverTheSlotsOfTheMaster() {
    List<String> keys = IntStream.range(0, 200).mapToObj(i -> "key" + i).toList();
    keys.forEach(key -> here.run("set " + key + " v"));
    for (FrontEnd node : cluster.nodes) {
      List<String> own =
          keys.stream()
              .filter(key ->
                  cluster.ring.replicasOf(Slots.of(Bytes.of(key))).getFirst().equals(node.id))
              .toList();
      assertThat(node.runAs(client, "dbsize")).isEqualTo(":" + own.size() + "\r\n");
      assertThat(keysIn(node.runAs(client, "keys *"))).containsExactlyInAnyOrderElementsOf(own);
      assertThat(keysIn(node.runAs(client, "keys key7"))).hasSize(own.contains("key7") ? 1 : 0);
      assertThat(keysIn(node.runAs(client, "randomkey"))).hasSize(1).isSubsetOf(own);
      assertThat(scan(node)).containsExactlyInAnyOrderElementsOf(own);
      assertThat(keysIn(node.run("keys *"))).as("a plain client").hasSameSizeAs(keys);
    }
    cluster.ring.cold.add(here.id);
    assertThat(run("dbsize")).isEqualTo(":0\r\n");
    assertThat(run("randomkey")).isEqualTo("$-1\r\n");
    assertThat(cluster.nodes.stream().skip(1).flatMap(node -> scan(node).stream()))
        .containsExactlyInAnyOrderElementsOf(keys);
    assertThat(scan(here)).as("a scan may have passed the new master already").isNotEmpty();
  }

  private List<String> scan(FrontEnd node) {
    Session scanning = direct(new ArrayList<>());
    List<String> found = new ArrayList<>();
    String cursor = "0";
    do {
      String reply = node.runAs(scanning, "scan " + cursor + " count 7");
      found.addAll(keysIn(reply));
      cursor = reply.lines().toList().get(2);
    } while (!cursor.equals("0"));
    return found;
  }

  private static List<String> keysIn(String reply) {
    return Pattern.compile("key\\d+").matcher(reply).results().map(each -> each.group()).toList();
  }

  @Test
  void subscribersGetTheEventsOfTheMasterAndOfSlotsThatItHasJustLost() {
    List<String> pushed = new ArrayList<>();
    here.runAs(direct(pushed), "psubscribe __key*");
    tick(1);
    publishEvent(theirs);
    assertThat(pushed).isEmpty();

    cluster.ring.cold.add(here.id);
    tick(SlotMasters.OVERLAP_TICKS - 1);
    publishEvent(ours);
    assertThat(pushed).hasSize(2);

    tick(1);
    publishEvent(ours);
    assertThat(pushed).hasSize(2);
  }

  private void publishEvent(String key) {
    new KeyNotification(new Key(0, Bytes.of(key)), "set", true, true).publish(here.subscriptions);
  }

  @Test
  void pubsubCountsTheSubscribersOfOneNode() {
    there.runAs(direct(new ArrayList<>()), "subscribe news");
    assertThat(run("pubsub numsub news")).endsWith(":0\r\n");
    assertThat(here.run("pubsub numsub news")).endsWith(":1\r\n");
    Session ofReplica =
        new Session(9, new RecordingConnection(new ArrayList<>()), 0, Account.unrestricted());
    ofReplica.levels().readOnly(true);
    assertThat(there.runAs(ofReplica, "pubsub numsub news")).endsWith(":0\r\n");
  }

  /** This node is the master of the other's slots for a while. */
  private void duringRestart(Runnable action) {
    here.run("set " + theirs + " v");
    cluster.ring.dead.add(there.id);
    tick(1);
    action.run();
    cluster.ring.dead.clear();
    settle();
  }

  @Test
  void listingsCoverLostSlotsUntilTheClientRoutesByTheNewMap() {
    duringRestart(() -> {});
    assertThat(run("keys *")).contains(theirs);
    assertThat(here.runAs(direct(new ArrayList<>()), "keys *")).doesNotContain(theirs);

    IntStream.range(0, 200).forEach(_ -> run("get OURS"));
    assertThat(run("keys *")).as("one slot proves nothing").contains(theirs);
    IntStream.range(0, 200).forEach(i -> run("get " + cluster.keyOf(here, i + "-")));
    assertThat(run("keys *")).doesNotContain(theirs);
    assertThat(run("scan 0 count 100000")).contains(theirs);

    duringRestart(() -> {});
    assertThat(run("keys *")).contains(theirs);
  }

  @Test
  void aNewConnectionCoversTheMastersThatItsApplicationWasNotToldOf() {
    duringRestart(() -> here.slotMaps.mapSent(client));
    Session later = direct(new ArrayList<>());
    assertThat(here.runAs(later, "keys *")).contains(theirs);
    assertThat(here.runAs(later, "scan 0 count 100000")).contains(theirs);

    here.slotMaps.mapSent(client);
    assertThat(here.runAs(later, "keys *")).doesNotContain(theirs);
    assertThat(here.runAs(later, "scan 0 count 100000")).as("a scan in progress").contains(theirs);
  }

  @Test
  void theRefreshOfOneProcessDoesNotSpeakForTheOthersOnItsHost() {
    tick(1); // this node has seen the other as a master
    duringRestart(() -> here.slotMaps.mapSent(client));
    here.slotMaps.mapSent(client);
    assertThat(here.runAs(direct(new ArrayList<>()), "keys *")).contains(theirs);
  }

  @Test
  void onlySubscribersOfAShardChannelThatMovedAwayAreDisconnected() {
    List<String> ofMoved = new ArrayList<>();
    List<String> ofLate = new ArrayList<>();
    List<String> ofOthers = new ArrayList<>();
    Session late = direct(ofLate);
    here.runAs(direct(ofOthers), "ssubscribe " + ours);
    here.runAs(direct(ofOthers), "subscribe " + theirs);
    duringRestart(() -> here.runAs(direct(ofMoved), "ssubscribe " + theirs));
    here.runAs(late, "ssubscribe " + theirs);
    here.runAs(direct(ofOthers), "ssubscribe " + theirs);
    settle();

    assertThat(ofMoved).contains(RecordingConnection.CLOSED);
    assertThat(ofLate).contains(RecordingConnection.CLOSED);
    assertThat(ofOthers).isEmpty();
  }

  @Test
  void aStaleClientProvesNothingJustAfterTheMapHasChanged() {
    here.run("set " + theirs + " v");
    cluster.ring.dead.add(there.id);
    tick(1);
    cluster.ring.dead.clear();
    tick(1);

    IntStream.range(0, 200)
        .forEach(i -> run("get " + cluster.keyOf(i % 2 == 0 ? here : there, i + "-")));

    assertThat(run("keys *")).contains(theirs);
  }

  @Test
  void aSubscriberThatMissedAMasterKeepsGettingItsEvents() {
    List<String> early = new ArrayList<>();
    List<String> late = new ArrayList<>();
    here.runAs(direct(early), "psubscribe __key*");
    tick(1);
    duringRestart(() -> {
      here.runAs(direct(late), "psubscribe __key*");
      tick(1);
    });

    publishEvent(theirs);

    assertThat(early).isEmpty();
    assertThat(late).hasSize(2);
  }
}
