package dev.rondo.server.edge.sentinel;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Leadership;
import dev.rondo.cluster.membership.gossip.LeaseClaim;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.FailoverSettings;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A member of a cluster among the nodes of its data centre.
 *
 * @param canWrite whether this node can write any keys
 * @param isEncrypted whether the clients use TLS
 * @param whenUsed runs while Sentinel has clients
 */
public record MemberCandidacy(
    Node node, BooleanSupplier canWrite, Config config, boolean isEncrypted, Runnable whenUsed)
    implements Candidacy {
  @Override
  public Fitness fitness() {
    MembershipView view = node.members();
    Ring ring = node.ring();
    if (ring == null || isInMinority(view, ring) || !canWrite.getAsBoolean()) {
      return Fitness.CUT_OFF;
    }
    return view.self().isInFullService() ? Fitness.READY : Fitness.SERVING;
  }

  /** A minority of a large cluster can write some slots, but the majority can write more. */
  private static boolean isInMinority(MembershipView view, Ring ring) {
    List<RingNode> near =
        ring.nodes().stream()
            .filter(each -> each.dataCentre().equals(view.self().dataCentre()))
            .toList();
    return 2 * near.stream().filter(each -> view.isLive(each.id())).count() < near.size();
  }

  /**
   * This node's own suspicion removes no candidate. Otherwise a node that is being cut off would
   * send all its subscribers to itself.
   */
  @Override
  public Masters masters() {
    MembershipView view = node.members();
    List<Member> reachable =
        view.members().stream()
            .filter(each -> each.dataCentre().equals(view.self().dataCentre()))
            .filter(each ->
                each.id().equals(view.self().id())
                    || view.status(each.id()) != MembershipView.Status.DOWN)
            .map(each -> isEncrypted ? each.forEncryptedClients() : each)
            .toList();
    boolean spreads = config.get(FailoverSettings.SENTINEL_SPREAD);
    // a leader that needs relief is not helped by forwarding its clients' commands
    boolean isRelieved =
        spreads
            && reachable.stream()
                .anyMatch(each -> each.claim().role() == LeaseClaim.Role.RELIEVING);
    return Masters.of(reachable, isRelieved ? List.of() : leaderAndSuccessors(view), spreads);
  }

  private List<NodeId> leaderAndSuccessors(MembershipView view) {
    ClusterState scope = node.state().scopeOf(Level.Named.LOCAL_QUORUM);
    Ring ring = node.ring();
    if (ring == null || scope.leader() == null) {
      return List.of();
    }
    return ring.keepsTogether()
        ? scope.replicas(0)
        : Leadership.succession(view, scope.replicas(0));
  }

  @Override
  public void isReliedOn() {
    whenUsed.run();
  }

  @Override
  public void offer(int sentinelPort) {
    if (node.members().self().sentinelPort() != sentinelPort) {
      node.offerSentinelPort(sentinelPort);
    }
  }
}
