package dev.rondo.cluster.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.node.lifecycle.MemberLifecycle;
import dev.rondo.cluster.node.lifecycle.RingMember;
import dev.rondo.cluster.placement.movement.SlotReceiver;
import dev.rondo.cluster.placement.movement.SlotSender;
import dev.rondo.cluster.placement.ringchange.Bootstrap;
import dev.rondo.cluster.placement.ringchange.ClusterMerge;
import dev.rondo.cluster.placement.ringchange.DonorRegistration;
import dev.rondo.cluster.placement.ringchange.HandoverBarrier;
import dev.rondo.cluster.placement.ringchange.NodeRemoval;
import dev.rondo.cluster.placement.ringchange.PlanDriver;
import dev.rondo.cluster.placement.ringchange.Plans;
import dev.rondo.cluster.placement.ringchange.Readiness;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.cluster.placement.ringchange.RingHolder;
import dev.rondo.cluster.placement.ringchange.RingKeeper;
import dev.rondo.cluster.placement.ringchange.RingSender;
import dev.rondo.cluster.placement.ringchange.RowHandover;
import dev.rondo.cluster.placement.ringchange.Seeds;
import dev.rondo.cluster.repair.recovery.Recovery;
import java.util.List;

/** The parts of a node that change the ring, move slots, and set the node's own state. */
final class RingPart {

  private static final long NANOS_PER_MILLI = 1_000_000;

  final RingAdmin admin;
  final PlanDriver driver;
  final RingMember member;

  private final SlotSender sender;
  private final HandoverBarrier handover;

  RingPart(Core node, DataPath data, Recovery recovery, List<NodeAddress> seeds) {

    NodeId self = node.state.self();
    RingHolder rings = node.rings;
    Membership membership = node.membership;
    SlotReceiver receiver = node.receiver;
    World world = node.world;
    long startedNanos = world.nanoClock().getAsLong();
    NodeSettings settings = node.settings;
    Plans plans = new Plans(self, rings, world.store());
    this.sender = new SlotSender(node.state, node.local);
    RingSender ringSender = new RingSender(node.state, node.requests, node.timers);
    ClusterMerge merge =
        new ClusterMerge(
            new ClusterMerge.Dependencies(
                node.state,
                rings,
                node.local,
                membership,
                new DonorRegistration(rings, membership, ringSender),
                new RowHandover(
                    node.state,
                    new ReplicaClient(node.state, node.local, node.requests, node.timers),
                    world.hints(),
                    node.timers,
                    settings.requests().requestTimeoutMillis()),
                world.scheduler(),
                world.mergeFile(),
                settings.databases(),
                node.clocks::isAgreedHere,
                recovery::wentBack));
    this.handover = new HandoverBarrier(node.state, node.local, node.requests, node.timers, merge);
    node.local.barrier(handover::current);
    this.driver =
        new PlanDriver(
            self,
            rings,
            membership,
            ringSender,
            node.timers,
            plans,
            new Readiness(node.state, data.keyspace, data.hintDelivery, data.streams, receiver)
                ::isReady,
            settings.joinTimeoutMillis() * NANOS_PER_MILLI);
    Bootstrap bootstrap =
        new Bootstrap(
            self,
            new Bootstrap.Settings(
                settings.replicas(),
                settings.needsSeedMajority(),
                settings.foundingDelayMillis() * NANOS_PER_MILLI),
            new Seeds(self, seeds, settings.mayFound(), world.transport()),
            rings,
            plans,
            membership::view,
            world.clock()::millis);
    NodeRemoval removal = new NodeRemoval(membership, rings, plans, driver, world.hints());
    this.admin = new RingAdmin(membership, rings, plans, removal, node.admission);
    MemberLifecycle lifecycle =
        new MemberLifecycle(
            settings.catchUpMillis() * NANOS_PER_MILLI,
            settings.spreadMillis() * NANOS_PER_MILLI,
            startedNanos);
    this.member =
        new RingMember(
            self,
            new RingMember.Dependencies(
                rings,
                membership,
                bootstrap,
                new RingKeeper(rings, plans),
                removal,
                node.state.newSlots(),
                receiver,
                merge,
                data.cluster.leases,
                data.region.leases,
                data.keyspace,
                data.hintDelivery,
                data.streams,
                recovery,
                world.store(),
                world.hints(),
                node.transport,
                world.nanoClock(),
                settings.catchUpMillis(),
                settings.requests().requestTimeoutMillis()),
            lifecycle,
            startedNanos);
  }

  void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    driver.addHandlers(table);
    sender.addHandlers(table);
    handover.addHandlers(table);
    member.addHandlers(table);
  }
}
