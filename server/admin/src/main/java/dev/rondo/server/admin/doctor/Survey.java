package dev.rondo.server.admin.doctor;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.server.admin.doctor.Layout.Node;
import dev.rondo.server.admin.doctor.Layout.State;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a verdict is based on.
 *
 * @param facts of the nodes that answered
 * @param silent the nodes that were asked, and did not answer
 * @param nowMillis since 1970
 * @param setupFlaws those of this node; null if it serves only its own machine
 */
public record Survey(
    Layout layout,
    Map<NodeId, Facts> facts,
    Set<NodeId> silent,
    long nowMillis,
    @Nullable List<Check> setupFlaws) {

  /** A node's state by gossip, unless its own answer is worse: that is more recent. */
  State stateOf(Node node) {
    Facts own = facts.get(node.id());
    if (node.state() != State.DOWN && silent.contains(node.id())) {
      return State.SILENT;
    }
    if (layout.isJoining(node) && !isRecovering(node)) {
      return State.JOINING;
    }
    return node.state() == State.UP && own != null && !own.isServing()
        ? State.CATCHING_UP
        : node.state();
  }

  /** Whether a quorum can rely on a node: it has all its data, and accepts writes. */
  public boolean isSound(Node node) {
    State state = stateOf(node);
    return (state == State.UP || state == State.JOINING) && isWritable(node);
  }

  /** Whether a node's disk accepts writes, as far as is known. */
  boolean isWritable(Node node) {
    Facts own = facts.get(node.id());
    return own == null || own.disk().isWritable();
  }

  /** Whether a node's data has reached its limit, as far as is known. */
  boolean isFull(Node node) {
    Facts own = facts.get(node.id());
    return own != null && own.memory().fullDatabases() != null;
  }

  /** Whether a node does not count, because it may have lost writes. */
  boolean isRecovering(Node node) {
    Facts own = facts.get(node.id());
    return own != null && own.recovery() != null;
  }

  /** The leases of a node that is up, as far as they are known. */
  Optional<Facts.Leases> leasesOf(Node node) {
    return Optional.ofNullable(facts.get(node.id()))
        .filter(_ -> stateOf(node) == State.UP)
        .map(Facts::leases);
  }

  Optional<Facts.Forwarding> forwardingOf(Node node) {
    return leasesOf(node).map(Facts.Leases::forwarding);
  }

  boolean isWarmingUp(Node node) {
    return leasesOf(node).filter(its -> its.phase() == LeaseShare.Phase.WARMING_UP).isPresent();
  }

  /** The highest {@code min-replicas-to-write} of the nodes that answered. */
  int minReplicas() {
    return facts.values().stream()
        .mapToInt(own -> own.minReplicas() == null ? 0 : own.minReplicas().intValue())
        .max()
        .orElse(0);
  }

  /** The transactions that cannot be proven whole without a node, one a line; empty for none. */
  public List<String> unprovenWithout(NodeId lost) {
    List<String> lines = new ArrayList<>();
    answers()
        .forEach((node, its) -> {
          Facts.Doubts doubts = its.doubts();
          if (doubts != null && doubts.replicas().contains(lost.toString())) {
            doubts.first().forEach(each -> lines.add(each + " on " + node.label()));
            if (doubts.count() > doubts.first().size()) {
              lines.add(doubts.count() - doubts.first().size() + " more on " + node.label());
            }
          }
        });
    return lines;
  }

  /** The nodes that answered, with their facts. */
  Map<Node, Facts> answers() {
    Map<Node, Facts> answers = new LinkedHashMap<>();
    for (Node node : layout.nodes()) {
      Facts own = facts.get(node.id());
      if (own != null) {
        answers.put(node, own);
      }
    }
    return answers;
  }

  /** The name or address of a node, or its id if it is not known. */
  String nameOf(String id) {
    return layout.nodes().stream()
        .filter(node -> node.id().toString().equals(id))
        .map(Node::label)
        .findFirst()
        .orElse(id);
  }
}
