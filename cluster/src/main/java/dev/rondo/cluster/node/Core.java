package dev.rondo.cluster.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.QuickTimer;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.membership.gossip.UnreachableNodes;
import dev.rondo.cluster.membership.relay.RelayRoutes;
import dev.rondo.cluster.membership.relay.RelayingTransport;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.placement.movement.SlotReceiver;
import dev.rondo.cluster.placement.ringchange.ClusterAdmission;
import dev.rondo.cluster.placement.ringchange.NewSlots;
import dev.rondo.cluster.placement.ringchange.RingHolder;
import dev.rondo.cluster.placement.share.DelayProbe;
import dev.rondo.cluster.placement.share.ShareKeeper;
import dev.rondo.cluster.region.RegionsFile;
import dev.rondo.cluster.repair.antientropy.SlotSync;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.time.ClockComparison;
import dev.rondo.cluster.time.HybridTime;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all parts of a node build on: requests, timers, time, membership and the ring. */
final class Core {
  private static final Logger LOG = LoggerFactory.getLogger(Core.class);
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The number of request timeouts after which all earlier writes have arrived or are hints. */
  private static final int NEW_FOR_TIMEOUTS = 3;

  /** After this time, requests no longer wait for a node that is not live. */
  private static final int SHORT_ABSENCE_MILLIS = 5000;

  final NodeSettings settings;
  final World world;
  final QuickTimer quickTimer;
  final Replica local;
  final RelayingTransport transport;
  final Requests requests;
  final Timers timers;
  final RelayRoutes relayRoutes;
  final RingHolder rings;
  final Membership membership;
  final NodeState state;
  final ClusterAdmission admission;
  final ShareKeeper shares;
  final SlotReceiver receiver;
  final ClockComparison clocks;
  final HybridTime hybridTime;
  final SlotSync sync;
  final RegionsFile regionsFile;

  /**
   * @param tickRequests runs at short intervals while a request or a timer waits
   */
  Core(
      NodeSettings settings,
      Member member,
      List<NodeAddress> seeds,
      Replica local,
      World world,
      Runnable tickRequests) {
    this.settings = settings;
    NodeId self = member.id();
    this.world = world;
    this.local = local;
    this.hybridTime =
        HybridTime.drive(
            local.hybridClock(),
            world.clock(),
            world.nanoClock(),
            world.clockFile(),
            world.store());
    this.transport = new RelayingTransport(self, world.transport(), world.nanoClock());
    this.rings = new RingHolder(self, world.ringFile(), world.fileThread());
    rings.upgradesFormatWith(world.store()::upgradeFormat);
    Ring saved = rings.ring();
    boolean inRing = saved != null && saved.contains(self);
    this.membership =
        new Membership(
            settings.membership(),
            placedAsIn(saved, member)
                .withState(inRing ? MemberState.CATCHING_UP : MemberState.JOINING)
                .withShare(settings.shares().firstShare(), 0),
            seeds,
            world.transport(),
            world.scheduler(),
            world.nanoClock(),
            world.random(),
            rings);
    NewSlots newSlots =
        new NewSlots(
            world.nanoClock(),
            NEW_FOR_TIMEOUTS * settings.requests().requestTimeoutMillis() * NANOS_PER_MILLI);
    UnreachableNodes absences =
        new UnreachableNodes(world.nanoClock(), SHORT_ABSENCE_MILLIS * NANOS_PER_MILLI);
    membership.addListener(absences);

    this.quickTimer = new QuickTimer(world.scheduler(), tickRequests);
    this.requests =
        new Requests(
            transport, world.nanoClock(), settings.requests().inFlight(), quickTimer::keepRunning);
    this.timers = new Timers(world.nanoClock(), quickTimer::keepRunning);
    DelayProbe delays = new DelayProbe(timers, world.eventLoops(), world.store());
    this.state = new NodeState(self, rings, membership, newSlots, absences, delays, timers);

    this.shares =
        new ShareKeeper(settings.shares(), membership, delays, this::isInRing, state.claims());
    this.relayRoutes = new RelayRoutes(self, transport, requests, timers);

    for (int database = 0; database < settings.databases(); database++) {
      // every replica would drop a write whose number is lower than the last flush
      local.observe(world.store().flushedUpTo(database));
    }
    this.regionsFile = new RegionsFile(world.regionsFile(), world.store());
    if (state.regions().exist()) {
      world.clock().continueFrom(regionsFile.ofLastRun().certainMillis());
    }
    this.clocks =
        new ClockComparison(
            self,
            world.clock(),
            local,
            requests,
            timers,
            world.nanoClock(),
            membership::view,
            rings::members,
            () -> state.regions().exist());
    this.admission = new ClusterAdmission(rings, membership);
    rings.beforeAnotherCluster((_, _) -> clocks.leaveCluster());
    beforeJoining(ring -> hybridTime.join(ring.identity().bootstrapMillis()));
    state.isReady(clocks::isReady);
    this.sync = new SlotSync(state, local, requests, timers, world.scheduler(), settings.repair());
    this.receiver =
        new SlotReceiver(
            new SlotReceiver.Dependencies(
                state,
                world.store(),
                local,
                sync,
                requests,
                timers,
                world.scheduler(),
                world.takenFile(),
                world.leftoversFile(),
                world.fileThread(),
                settings.moveBytesPerSecond()));
    state.beingCleared(receiver::isBeingCleared);
  }

  /** See {@link Node#beforeJoining}. */
  void beforeJoining(Consumer<Ring> listener) {
    rings.beforeAnotherCluster((before, after) -> {
      if (before != null || !after.ring().contains(state.self())) {
        listener.accept(after.ring());
      }
    });
  }

  /** Replicas follow from the ring's data centres, so gossip must not name another. */
  private static Member placedAsIn(@Nullable Ring ring, Member member) {
    String placed =
        Optional.ofNullable(ring)
            .flatMap(saved -> saved.node(member.id()))
            .map(RingNode::dataCentre)
            .orElse(member.dataCentre());
    if (!placed.equals(member.dataCentre())) {
      LOG.error(
          "data-centre '{}' is ignored, because this node joined in '{}'. To move it, decommission it and let it join with an empty directory",
          member.dataCentre(),
          placed);
    }
    return member.in(placed);
  }

  private boolean isInRing() {
    Ring ring = rings.ring();
    return ring != null && ring.contains(state.self());
  }
}
