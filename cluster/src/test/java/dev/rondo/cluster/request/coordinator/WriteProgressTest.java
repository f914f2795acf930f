package dev.rondo.cluster.request.coordinator;

import static dev.rondo.cluster.MachineTable.node;
import static dev.rondo.cluster.MachineTable.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.MachineTable;
import dev.rondo.cluster.data.replication.ReplicaAck;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.request.quorum.Requirements;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each row has a name, the situation, the events, the actions, and the final states of the write
 * and the other nodes. A write was made under lease 7, which is renewed as 8. Events in lower case
 * change the facts.
 */
final class WriteProgressTest {
  private static final String TABLE =
      """
      the first confirmation acknowledges, the last ends the delivery
        W2 leased
        START; OK B; OK C
        OK B: close true, acknowledge []; OK C: delivered
        ACKNOWLEDGED CONFIRMED CONFIRMED

      at ONE readers still wait for a majority
        W1
        START; OK B
        START: acknowledge []; OK B: close true
        ACKNOWLEDGED CONFIRMED SENT

      at ALL a majority is not enough
        W3 leased
        START; OK B; FAILED C; HINTED C
        OK B: close true; FAILED C: keepHint C; HINTED C: delivered, fail 1
        FAILED CONFIRMED HANDED_OFF

      the own copy does not count after the slot has moved away
        W2 leased moved
        START; OK B; OK C
        OK C: close true, acknowledge []
        ACKNOWLEDGED CONFIRMED CONFIRMED SENT

      the own copy does not count for a slot that was granted to another node
        W2 leased group
        START; grant 1; OK B
        OK B: close true, acknowledge [1]
        ACKNOWLEDGED CONFIRMED SENT

      a write that goes on alone keeps the confirmations of its group
        W3 leased group
        START; OK B; apart 1; OK C
        OK B: close true; OK C: delivered, acknowledge []
        ACKNOWLEDGED CONFIRMED CONFIRMED

      a superseded write leaves no hint for a replica that refused it
        W2 leased group
        START; grant 1; OK B; apart 1; SUPERSEDED C; lose; PAUSED C
        OK B: close true, acknowledge [1]; SUPERSEDED C: pause C; PAUSED C: delivered
        ACKNOWLEDGED CONFIRMED REFUSED

      an acknowledged write leaves a hint for a replica that refused it
        W2 leased sloppy
        START; OK B; SUPERSEDED C; lose; PAUSED C; HINTED C
        OK B: close true, acknowledge []; SUPERSEDED C: pause C; PAUSED C: keepHint C;
          HINTED C: delivered
        ACKNOWLEDGED CONFIRMED HANDED_OFF

      a refused write is sent again under the renewed lease
        W2 leased
        START; SUPERSEDED B; PAUSED B; OK B
        SUPERSEDED B: pause B; PAUSED B: send B 8; OK B: close true, acknowledge []
        ACKNOWLEDGED CONFIRMED SENT

      a write that is refused until its deadline fails without hints
        W2 leased
        START; SUPERSEDED B; SUPERSEDED C; left 0; PAUSED B; PAUSED C
        SUPERSEDED B: pause B; SUPERSEDED C: pause C; PAUSED C: close false, delivered, fail 1
        FAILED REFUSED REFUSED

      a broken connection is tried again under a lease
        W2 leased
        START; INTERRUPTED B; HINTED B; PAUSED B
        INTERRUPTED B: keepHint B, pause B; PAUSED B: send B 7
        WAITING SENT SENT

      a replica that is not needed is not tried again
        W2 leased
        START; INTERRUPTED B; HINTED B; OK C; PAUSED B
        INTERRUPTED B: keepHint B, pause B; OK C: close true, acknowledge []; PAUSED B: delivered
        ACKNOWLEDGED HANDED_OFF CONFIRMED

      a fallback node does not count while enough replicas are live
        W2 sloppy
        suspect B; START; KEPT B; OK C
        START: sendToFallback E B; OK C: close true, delivered, acknowledge []
        ACKNOWLEDGED HANDED_OFF CONFIRMED

      a fallback node counts at once for a write without a lease
        W2 sloppy
        suspect BC; START; KEPT B; KEPT C
        START: sendToFallback E B, sendToFallback F C; KEPT B: acknowledge [];
          KEPT C: close false, delivered
        ACKNOWLEDGED HANDED_OFF HANDED_OFF

      after the last fallback node this node keeps the hint
        W2 sloppy
        suspect B; START; LOST B; LOST B
        START: sendToFallback E B; LOST B: sendToFallback F B; LOST B: keepHint B
        WAITING HANDED_OFF SENT

      a delta needs no fallback node while enough replicas are live
        W2 sloppy delta
        suspect B; START
        START: keepHint B
        WAITING HANDED_OFF SENT

      a leased write waits for a suspected replica
        W2 leased sloppy
        suspect BC; START; KEPT B; KEPT C; PAUSED C; suspect C; PAUSED B; OK B
        START: sendToFallback E B, pause B, sendToFallback F C, pause C; PAUSED C: pause C;
          PAUSED B: send B 7; OK B: close true, acknowledge []
        ACKNOWLEDGED CONFIRMED AWAITED

      a leased write that only fallback nodes have is rewritten
        W2 leased sloppy
        suspect BC; START; KEPT B; KEPT C; left 500; PAUSED B; PAUSED C
        START: sendToFallback E B, pause B, sendToFallback F C, pause C;
          PAUSED C: close false, delivered, rewrite
        REWRITTEN HANDED_OFF HANDED_OFF

      it is not rewritten if a replica knows of another leaseholder
        W2 leased sloppy
        suspect B; START; KEPT B; SUPERSEDED C; lose; suspect BC; PAUSED C
        START: sendToFallback E B; SUPERSEDED C: pause C;
          PAUSED C: close false, delivered, fail most
        FAILED HANDED_OFF REFUSED

      a hint counts for a node that is not read yet
        W3 moving
        suspect D; START; OK B; OK C; HINTED D
        START: keepHint D; OK B: close true; HINTED D: delivered, acknowledge []
        ACKNOWLEDGED CONFIRMED CONFIRMED HANDED_OFF

      a dropped hint does not count
        W3 moving
        suspect D; START; OK B; OK C; DROPPED D
        START: keepHint D; OK B: close true; DROPPED D: delivered, fail 1
        FAILED CONFIRMED CONFIRMED HANDED_OFF

      the node of a cancelled plan is not needed
        W3 moving
        START; OK B; OK C; FAILED D; DROPPED D; cancel; PAUSED D
        OK B: close true; FAILED D: keepHint D, pause D; PAUSED D: delivered, acknowledge []
        ACKNOWLEDGED CONFIRMED CONFIRMED HANDED_OFF
      """;

  private final MachineTable table = new MachineTable();
  private String situation = "";
  private long leftMillis = 2000;
  private boolean holdsLease = true;
  private int grantedAway = -1;
  private WriteProgress progress;

  static List<Object[]> rows() {
    return MachineTable.rows(TABLE);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("rows")
  void followsTheTable(String name, String given, String events, String actions, String states) {
    situation = given;
    if (given.contains("moving")) {
      table.placement = new Placement(nodes("ABC"), nodes("ABD"), true);
    } else if (given.contains("moved")) {
      table.placement = Placement.of(nodes("BCD"));
    }
    progress = newProgress();

    String done =
        MachineTable.play(
            () -> progress,
            WriteProgress.Actions.class,
            events,
            this::fire,
            argument -> argument.toString().split(" ", -1)[0]);

    assertThat(done).as(name).isEqualTo(actions);
    assertThat(
            progress.targets().stream()
                .map(node -> " " + progress.copyOf(node))
                .collect(Collectors.joining("", progress.phase().name(), "")))
        .isEqualTo(states);
  }

  private WriteProgress newProgress() {
    return new WriteProgress(
        table.state,
        table.placement,
        Requirements.of(situation.charAt(1) - '0', table.placement),
        MachineTable.proxy(WriteProgress.Facts.class, this::fact));
  }

  private Object fact(String name, List<Object> arguments) {
    return switch (name) {
      case "writes" -> situation.contains("group") ? 2 : 1;
      case "hasGrantedAway" -> arguments.getFirst().equals(grantedAway);
      case "slot" -> 0;
      case "hasLease", "isLeased" -> situation.contains("leased");
      case "leaseNumber" -> 7L;
      case "renewedLease" -> holdsLease ? OptionalLong.of(8) : OptionalLong.empty();
      case "hasDelta" -> situation.contains("delta");
      case "allowsFallbacks" -> situation.contains("sloppy");
      case "hasMillisLeft" -> leftMillis > (Long) arguments.getFirst();
      default -> throw new UnsupportedOperationException(name);
    };
  }

  private void fire(List<String> words) {
    String event = words.getFirst();
    String of = words.getLast();
    switch (event) {
      case "START" -> progress.started(table.state.live(progress.targets()));
      case "PAUSED" -> progress.pauseEnded(node(of));
      case "KEPT", "LOST" -> progress.fallbackAnswered(node(of), event.equals("KEPT"));
      case "HINTED", "DROPPED" -> progress.hinted(node(of), event.equals("HINTED"));
      case "suspect" -> table.suspected = nodes(of);
      case "left" -> leftMillis = Long.parseLong(of);
      case "lose" -> holdsLease = false;
      case "grant" -> grantedAway = Integer.parseInt(of);
      case "cancel" -> table.placement = Placement.of(nodes("ABC"));
      case "apart" -> {
        WriteProgress group = progress;
        situation = situation.replace("group", "");
        progress = newProgress();
        progress.continueFrom(group, Integer.parseInt(of));
      }
      default -> progress.answered(node(of), ReplicaAck.valueOf(event));
    }
  }
}
