package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.GossipPacket.Delta;
import dev.rondo.cluster.membership.gossip.GossipPacket.Digest;
import dev.rondo.cluster.membership.gossip.GossipPacket.Row;
import dev.rondo.cluster.membership.gossip.GossipPacket.State;
import dev.rondo.cluster.network.transport.NodeAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The gossip protocol as a state machine: it takes an event and the time, and returns packets to
 * send; the {@link #view} may change. Not thread-safe; {@link Membership} has the lock.
 */
final class Gossiper {
  /** A packet and its address. */
  record Outgoing(NodeAddress to, GossipPacket packet) {}

  /**
   * How many suspects are notified at once that they are suspected, at most once in a quarter of an
   * interval; the others learn of it in the next rounds.
   */
  private static final int MAX_NOTIFIED_SUSPECTS = 3;

  private final MembershipConfig config;
  private final MemberTable table;
  private final FailureDetector detector;
  private final ReportExchange exchange;
  private final PeerChoice peers;
  private final StatePackets statePackets;
  private final Refutation refutation;
  private final OutdatedNodes outdated;

  private final long intervalNanos;
  private final List<Outgoing> out = new ArrayList<>();
  private long lastTickNanos;
  private long suspicionsSentNanos;
  private long tableChangesSeen;
  private long suspicionChangesSeen;
  private long suspicionChangesWritten;
  private MembershipView view;

  Gossiper(
      MembershipConfig config,
      Member self,
      Supplier<List<NodeAddress>> seeds,
      RandomGenerator random,
      IntSupplier clusterVersion,
      long nowNanos) {
    this.config = config;
    this.table = new MemberTable(Report.of(self, List.of()), config.maxMembers());
    this.detector = new FailureDetector(config);
    this.exchange = new ReportExchange(table, config.packetBytes());
    this.peers = new PeerChoice(table, detector, seeds, config.fanout(), random);
    this.statePackets = new StatePackets(config.maxMembers());
    this.refutation = new Refutation(table, config.refuteIntervalMillis());
    this.outdated = new OutdatedNodes(config.maxMembers(), clusterVersion);

    this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(config.intervalMillis());
    this.lastTickNanos = nowNanos;
    this.suspicionsSentNanos = nowNanos - intervalNanos;
    this.view = MemberStatuses.view(table, detector);
  }

  MembershipView view() {
    return view;
  }

  /** May be called without the lock. */
  boolean refuses(NodeId node) {
    return outdated.contains(node);
  }

  /** May be called without the lock. */
  @Nullable NodeAddress olderTwin() {
    return refutation.olderTwin();
  }

  /** May be called without the lock. */
  boolean wasSuspectedFromAfar() {
    return refutation.wasFromAfar();
  }

  /** Whether a node is a member, or was one until it left. */
  boolean knows(NodeId node) {
    Report report = table.getEvenForgotten(node);
    return report != null && !table.isForeign(report);
  }

  /** A round of gossip. */
  List<Outgoing> tick(long nowNanos, SharedState.Value shared) {
    discountOwnPause(nowNanos);
    Member self = table.self().member();
    table.replaceSelf(table.self().at(self.incarnation(), self.heartbeat() + 1));
    table.forgetLeft(nowNanos, TimeUnit.MILLISECONDS.toNanos(config.forgetLeftMillis()));
    detector.check(nowNanos);
    forgetSilentStrangers();
    applyChanges(nowNanos);
    List<NodeAddress> to = new ArrayList<>(peers.membersByRegion());
    to.addAll(peers.suspects(1));
    to.addAll(peers.seed());
    for (NodeAddress peer : to) {
      out.add(
          new Outgoing(
              peer, outdated.isAt(peer) ? exchange.askForAll(shared) : exchange.open(shared)));
    }
    return finish(nowNanos);
  }

  private void forgetSilentStrangers() {
    for (Report report : List.copyOf(table.reports())) {
      NodeId id = report.member().id();
      if (table.isForeign(report) && detector.isSuspect(id)) {
        table.forget(id);
        detector.forget(id);
      }
    }
  }

  private void discountOwnPause(long nowNanos) {
    long lateNanos = nowNanos - lastTickNanos - intervalNanos;
    if (lateNanos > intervalNanos) {
      detector.discountPause(lateNanos);
    }
    lastTickNanos = nowNanos;
  }

  /** A packet came from another node. */
  List<Outgoing> receive(
      NodeId from, GossipPacket packet, long nowNanos, SharedState.Value shared) {
    if (table.isSelf(from)) {
      return List
          .of(); // a seed may be this node, under an address that it does not know to be its own
    }
    switch (packet) {
      case Digest digest when isOfOutdatedNode(from, digest) -> {
        out.add(new Outgoing(digest.sender(), exchange.askForAll(shared))); // it may be upgraded
      }
      case Digest digest -> digest(from, digest, nowNanos, shared);
      case Delta(var reports) -> {
        for (Report report : reports) {
          if (outdated.admits(from, report.member())) {
            merge(report, nowNanos);
          }
        }
      }
      case State _ -> {}
    }
    table.meet(from);
    return finish(nowNanos);
  }

  /**
   * A member may have been admitted before its version became too old. The first row of its digest
   * shows whether the known report is that of its present run.
   */
  private boolean isOfOutdatedNode(NodeId from, Digest digest) {
    Report known = table.get(from);
    if (known != null && !digest.answer() && !digest.rows().isEmpty()) {
      Row own = digest.rows().getFirst();
      if (own.id().equals(from) && own.version().incarnation() == known.member().incarnation()) {
        outdated.refuseIfOutdated(known.member());
      }
    }
    return outdated.isAt(digest.sender());
  }

  private void digest(NodeId from, Digest digest, long nowNanos, SharedState.Value shared) {
    ReportExchange.Comparison comparison = exchange.compare(digest);
    for (Row row : comparison.progressed()) {
      table.advance(row.id(), row.version().heartbeat());
      recordArrival(row.id(), nowNanos);
    }
    for (ReportVersion claim : comparison.claims()) {
      refutation.claimed(claim);
    }
    NodeAddress to = digest.sender();
    exchange.fit(comparison.give()).ifPresent(delta -> out.add(new Outgoing(to, delta)));
    boolean stateIsOld = shared.isOlderThan(digest.epoch(), digest.tieBreak());
    boolean isFar = peers.isFar(from);
    boolean hasNews = !comparison.rows().isEmpty() && (!isFar || exchange.differsMuch(digest));
    if (!digest.answer() && (hasNews || stateIsOld)) {
      out.add(new Outgoing(to, exchange.answer(comparison.rows(), shared)));
    }
    if (isFar && !comparison.progressed().isEmpty()) {
      // the sender has told no other member of this region in its round
      Digest heartbeats = exchange.answer(comparison.progressed(), shared);
      peers.neighbours().forEach(peer -> out.add(new Outgoing(peer, heartbeats)));
    }
    if (shared.mayAddTo(digest.epoch(), digest.tieBreak())
        && statePackets.mayGoTo(from, nowNanos)) {
      out.add(new Outgoing(to, new State(shared)));
    }
  }

  private void merge(Report report, long nowNanos) {
    NodeId id = report.member().id();
    if (table.isSelf(id)) {
      refutation.seen(report.member());
      if (report.version().compareTo(table.self().version()) > 0) {
        refutation.claimed(report.version());
      }
    } else if (table.merge(report, nowNanos) != MemberTable.Merge.IGNORED) {
      recordArrival(id, nowNanos);
    }
  }

  private void recordArrival(NodeId id, long nowNanos) {
    Report report = table.get(id);
    if (report == null || report.member().hasLeft()) {
      detector.forget(id);
    } else {
      detector.heard(report.member(), nowNanos);
    }
  }

  /**
   * This node has kept its shared state although another node's has a higher epoch, as happens
   * between separate clusters. Digests would never make it send that state.
   */
  List<Outgoing> declined(NodeId from, SharedState.Value kept, long nowNanos) {
    Report sender = table.get(from);
    if (sender != null && statePackets.mayGoTo(from, nowNanos)) {
      out.add(new Outgoing(sender.member().busAddress(), new State(kept)));
    }
    return finish(nowNanos);
  }

  /** A connection to a node broke. */
  List<Outgoing> disconnected(NodeId node, long nowNanos) {
    detector.disconnected(node);
    return finish(nowNanos);
  }

  List<Outgoing> setState(MemberState state, long nowNanos) {
    return become(table.self().member().withState(state), nowNanos);
  }

  List<Outgoing> setSentinelPort(int port, long nowNanos) {
    return become(table.self().member().withSentinelPort(port), nowNanos);
  }

  List<Outgoing> setDirectPort(int port, long nowNanos) {
    return become(table.self().member().withDirectPort(port), nowNanos);
  }

  List<Outgoing> setFull(boolean isFull, long nowNanos) {
    return become(table.self().member().withFull(isFull), nowNanos);
  }

  List<Outgoing> setAffiliation(Affiliation affiliation, long nowNanos) {
    return become(table.self().member().with(affiliation), nowNanos);
  }

  private List<Outgoing> become(Member self, long nowNanos) {
    if (!self.equals(table.self().member())) {
      rewriteSelf(self);
      send(table.self(), peers.members());
    }
    return finish(nowNanos);
  }

  /** Declares that another member has left; a member that is live refutes that. */
  List<Outgoing> declareLeft(NodeId id, long nowNanos) {
    Report known = table.get(id);
    if (known != null
        && !known.member().hasLeft()
        && known.member().incarnation() < Member.MAX_COUNTER) {
      Member member = known.member();
      Member gone = member.at(member.incarnation() + 1, member.heartbeat());
      Report report = Report.of(gone.withState(MemberState.LEFT), List.of());
      merge(report, nowNanos);
      send(report, peers.members());
    }
    return finish(nowNanos);
  }

  List<Outgoing> setShare(LeaseShare share, int delayMillis, long nowNanos) {
    return become(table.self().member().withShare(share, delayMillis), nowNanos);
  }

  List<Outgoing> setClaim(LeaseClaim claim, long nowNanos) {
    return become(table.self().member().with(claim), nowNanos);
  }

  /** Ends an event, and returns its packets. */
  private List<Outgoing> finish(long nowNanos) {
    applyChanges(nowNanos);
    List<Outgoing> packets = List.copyOf(out);
    out.clear();
    return packets;
  }

  /** Updates the view, the suspicions and this node's own report after a change. */
  private void applyChanges(long nowNanos) {
    if (suspicionChangesWritten != detector.changes()) {
      suspicionChangesWritten = detector.changes();
      rewriteSelf(table.self().member());
      if (nowNanos - suspicionsSentNanos >= intervalNanos / 4) {
        suspicionsSentNanos = nowNanos;
        send(table.self(), peers.members());
        send(table.self(), peers.suspects(MAX_NOTIFIED_SUSPECTS)); // so that they can refute it
      }
    }
    if (refutation.refute(nowNanos)) {
      send(table.self(), peers.members());
    }
    if (tableChangesSeen != table.changes() || suspicionChangesSeen != detector.changes()) {
      tableChangesSeen = table.changes();
      suspicionChangesSeen = detector.changes();
      MembershipView now = MemberStatuses.view(table, detector);
      view = now.sameAs(view) ? view : now;
    }
  }

  private void rewriteSelf(Member self) {
    table.replaceSelf(
        Report.of(
            self.at(self.incarnation(), self.heartbeat() + 1),
            self.hasLeft() ? List.of() : detector.suspicions()));
  }

  /** Sends a report to some members at once. */
  private void send(Report report, List<NodeAddress> to) {
    to.forEach(peer -> out.add(new Outgoing(peer, new Delta(List.of(report)))));
  }
}
