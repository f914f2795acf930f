package dev.rondo.server.admin.doctor;

import static dev.rondo.server.admin.doctor.Words.count;

import dev.rondo.cluster.NodeId;
import dev.rondo.server.admin.doctor.Layout.Node;
import dev.rondo.server.admin.doctor.Layout.State;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Whether the cluster is all right, as one node sees it.
 *
 * @param safe whether writes are accepted, and any one node or region may fail without a slot
 *     losing its quorum
 * @param summary one sentence
 * @param self the id of the node that gives the verdict
 * @param findings the gravest first
 */
public record Verdict(
    Status status,
    boolean safe,
    String summary,
    String self,
    List<Finding> findings,
    List<OfNode> nodes) {

  /** The severity of the gravest finding other than advice. */
  public enum Status {
    OK,
    WARNING,
    CRITICAL
  }

  /**
   * The verdict on one node.
   *
   * @param reason why it may be stopped, or why not
   * @param name null if it has none
   * @param downSinceMillis since 1970; null unless it is down, and that is recorded
   * @param forwardedPercent of its clients' commands on keys in the last minute; null for none
   */
  public record OfNode(
      String id,
      String address,
      String dataCentre,
      String rack,
      State state,
      boolean mayStop,
      String reason,
      @Nullable String name,
      @Nullable Long downSinceMillis,
      @Nullable Long forwardedPercent) {
    /** How texts name it. */
    public String label() {
      return name == null ? address : name;
    }
  }

  /** Computes the verdict. */
  public static Verdict of(Survey survey) {
    return of(survey, true);
  }

  /**
   * Computes the verdict for a user who may lack permissions.
   *
   * @param showsWho whether findings may name users and the addresses of clients
   */
  public static Verdict of(Survey survey, boolean showsWho) {
    Layout layout = survey.layout();
    Quorums quorums = new Quorums(layout, survey.minReplicas());
    Quorums majorities = new Quorums(layout);
    Set<NodeId> live = layout.ids(node -> node.state() != State.DOWN);
    Set<NodeId> sound = layout.ids(survey::isSound);
    boolean hasRing = !layout.ranges().isEmpty();
    int lost = hasRing ? majorities.slotsLost(live, 0) : Slots.COUNT;
    int belowMinimum = lost > 0 ? 0 : quorums.slotsLost(live, 0);
    int atRisk = hasRing ? quorums.slotsLost(sound, 1) : Slots.COUNT;

    List<Finding> findings = new ArrayList<>();
    if (lost > 0) {
      findings.add(noQuorum(hasRing, lost));
    }
    if (belowMinimum > 0) {
      findings.add(minReplicasUnmet(survey.minReplicas(), belowMinimum));
    }
    layout.nodes().forEach(node -> NodeChecks.run(survey, node, findings::add));
    // a single node cannot meet min-replicas-to-write for that very reason
    if (lost == 0 && atRisk > 0 && (belowMinimum == 0 || layout.nodes().size() == 1)) {
      findings.add(noSpareReplica(layout, atRisk, quorums.slotsLost(layout.ids(_ -> true), 1) > 0));
    }
    new RegionChecks(survey, findings::add).run();
    FlushChecks.run(survey, showsWho, findings::add);
    ClusterChecks.run(survey, showsWho, findings::add);
    SetupChecks.run(survey, findings::add);
    findings.sort(Comparator.comparing(Finding::severity));

    Status status = statusOf(findings);
    Set<NodeId> writable = layout.ids(node -> live.contains(node.id()) && survey.isWritable(node));
    boolean writesFail =
        belowMinimum > 0
            || majorities.slotsLost(writable, 0) > 0
            || layout.nodes().stream()
                .anyMatch(node -> survey.isFull(node) && survey.stateOf(node) != State.CATCHING_UP);
    boolean needsRegion = !layout.neededDataCentres().isEmpty();
    return new Verdict(
        status,
        atRisk == 0 && !writesFail && !needsRegion,
        summary(status, lost, writesFail, atRisk, needsRegion),
        layout.self().toString(),
        findings,
        layout.nodes().stream()
            .map(node -> ofNode(survey, node, quorums.slotsThatNeed(node.id(), sound)))
            .toList());
  }

  private static Finding noQuorum(boolean hasRing, int slots) {
    return hasRing
        ? Check.NO_QUORUM.found(
            "Too few replicas of %s are reachable, so requests for their keys fail."
                .formatted(count(slots, "slot")),
            "Start the nodes that are down, or repair the network between them.",
            "")
        : Check.NO_QUORUM.found(
            "This node has no ring, so it serves no keys.",
            "Start its seeds. Its log names the seeds that do not answer, or that refuse it.",
            "");
  }

  private static Finding minReplicasUnmet(int minReplicas, int slots) {
    return Check.MIN_REPLICAS_UNMET.found(
        "Writes to %s get NOREPLICAS, because min-replicas-to-write is %d."
            .formatted(count(slots, "slot"), minReplicas),
        "Start the nodes that are down, or lower the setting on all nodes:",
        "rondo config set min-replicas-to-write 0");
  }

  /**
   * @param isByDesign whether it would be so even with all nodes up
   */
  private static Finding noSpareReplica(Layout layout, int slots, boolean isByDesign) {
    if (layout.nodes().size() == 1) {
      return Check.NO_SPARE_REPLICA.found(
          "There is only one node.",
          "Run a cluster of three nodes. Give all the same cluster-secret, and start each with:",
          "rondo server --seeds HOST1:6379,HOST2:6379,HOST3:6379");
    }
    String text = "The quorum of %s has no replica to spare.".formatted(count(slots, "slot"));
    return isByDesign
        ? Check.NO_SPARE_REPLICA.found(
            text,
            "Each data centre needs three nodes, cluster-replicas of 3 or more, default levels below ALL, and min-replicas-to-write of at most cluster-replicas minus 2.",
            "")
        : Check.NO_SPARE_REPLICA.found(
            text,
            "Stop no other node until this command returns:",
            "rondo doctor --may-stop NODE --wait");
  }

  private static Status statusOf(List<Finding> gravestFirst) {
    return switch (gravestFirst.isEmpty() ? Severity.ADVICE : gravestFirst.getFirst().severity()) {
      case CRITICAL -> Status.CRITICAL;
      case WARNING -> Status.WARNING;
      case ADVICE -> Status.OK;
    };
  }

  private static String summary(
      Status status, int lost, boolean writesFail, int atRisk, boolean needsRegion) {
    if (lost > 0) {
      return "Failing: there is no quorum for %s.".formatted(count(lost, "slot"));
    } else if (writesFail) {
      return "Failing: writes are refused.";
    } else if (atRisk > 0) {
      return "At risk: if one more node fails, slots can lose their quorum.";
    } else if (needsRegion) {
      return "At risk: any one node may fail, but the loss of one region stops the others.";
    }
    return status == Status.OK
        ? "Safe: any one node may fail, and every slot keeps its quorum."
        : "Needs attention: any one node may still fail, and every slot keeps its quorum.";
  }

  private static OfNode ofNode(Survey survey, Node node, int slotsThatNeedIt) {
    Layout layout = survey.layout();
    Layout.Change change = layout.change();
    Optional<Node> cold =
        layout.nodes().stream()
            .filter(other -> !other.equals(node) && other.dataCentre().equals(node.dataCentre()))
            .filter(survey::isWarmingUp)
            .findFirst();
    boolean mayStop = false;
    String reason;
    if (layout.ranges().isEmpty()) {
      reason = "The node that was asked has no ring.";
    } else if (node.state() == State.DOWN && slotsThatNeedIt == 0) {
      mayStop = true;
      reason = "It is down already.";
    } else if (slotsThatNeedIt > 0) {
      reason = "The quorum of %s needs it.".formatted(count(slotsThatNeedIt, "slot"));
    } else if (change != null && change.participants().contains(node.id())) {
      reason = "The change of the ring (%s) needs it.".formatted(change.kind());
    } else if (cold.isPresent()) {
      reason = "%s is still warming up.".formatted(cold.get().label());
    } else {
      mayStop = true;
      reason = "Its slots keep their quorum without it.";
    }
    return new OfNode(
        node.id().toString(),
        node.address(),
        node.dataCentre(),
        node.rack(),
        survey.stateOf(node),
        mayStop,
        reason,
        node.name().isEmpty() ? null : node.name(),
        node.state() == State.DOWN ? node.downSinceMillis() : null,
        survey.forwardingOf(node).map(Facts.Forwarding::percent).orElse(null));
  }
}
