package dev.rondo.cluster.node;

import dev.rondo.cluster.antientropy.WriteSources;
import java.util.function.BooleanSupplier;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.QuickTimer;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.antientropy.AntiEntropy;
import dev.rondo.cluster.antientropy.Bandwidth;
import dev.rondo.cluster.antientropy.SlotSync;
import dev.rondo.cluster.flush.FlushMember;
import dev.rondo.cluster.forward.ForwardHandler;
import dev.rondo.cluster.forward.Forwarder;
import dev.rondo.cluster.gossip.Member;
import dev.rondo.cluster.gossip.MemberState;
import dev.rondo.cluster.gossip.Membership;
import dev.rondo.cluster.gossip.MembershipView;
import dev.rondo.cluster.gossip.StatusLog;
import dev.rondo.cluster.gossip.UnreachableNodes;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.lease.Leases;
import dev.rondo.cluster.lifecycle.PlannedStop;
import dev.rondo.cluster.movement.MoveProgress;
import dev.rondo.cluster.movement.SlotReceiver;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.recovery.Gate;
import dev.rondo.cluster.recovery.Recovery;
import dev.rondo.cluster.recovery.TwinCheck;
import dev.rondo.cluster.region.Region;
import dev.rondo.cluster.region.RegionProgress;
import dev.rondo.cluster.region.Regions;
import dev.rondo.cluster.region.ScopedKeyspace;
import dev.rondo.cluster.relay.RelayRoutes;
import dev.rondo.cluster.relay.RelayService;
import dev.rondo.cluster.relay.RelayingTransport;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.ringchange.ClusterAdmission;
import dev.rondo.cluster.ringchange.NewSlots;
import dev.rondo.cluster.ringchange.RingAdmin;
import dev.rondo.cluster.ringchange.RingHolder;
import dev.rondo.cluster.share.DelayProbe;
import dev.rondo.cluster.share.ShareKeeper;
import dev.rondo.cluster.time.ClockComparison;
import dev.rondo.cluster.time.ClusterClock;
import dev.rondo.cluster.time.HybridTime;
import dev.rondo.cluster.transport.Handlers;
import dev.rondo.cluster.transport.Inbox;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Iterations;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.cluster.transport.Transport;
import dev.rondo.cluster.transport.WriteMessages;
import dev.rondo.cluster.undo.FlushUndo;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.HybridInstant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of a node that find and fetch the writes that a replica lacks. */
final class RepairPart {
  final Recovery recovery;
  final RegionProgress progress;
  final AntiEntropy antiEntropy;

  /**
   * @param isMoving whether slots move
   */
  RepairPart(Core node, DataPath data, long incarnation, BooleanSupplier isMoving) {
    NodeSettings settings = node.settings;
    NodeState state = node.state;
    World world = node.world;
this.recovery =
        new Recovery(
            new Recovery.Dependencies(
                state,
                node.local,
                world.hints(),
                node.requests,
                node.timers,
                world.scheduler(),
                node.rings::survivors,
                world.rollbackCountersFile(),
                node.sync,
                settings.databases(),
                settings.requests().requestTimeoutMillis()));
    state.isRecovering(recovery::isRecovering);
    node.rings.beforeSubstituting(recovery::beginAsSubstitute);
    state.ofRegion().isRecovering(recovery::isRecoveringInRegion);
    this.progress =
        new RegionProgress(
            new RegionProgress.Dependencies(
                state.ofRegion(),
                node.requests,
                node.timers,
                data.streams,
                node.sync,
                new Bandwidth(
                    settings::moveBytesPerSecond,
                    Node.TICK_MILLIS,
                    world.nanoClock(),
                    world.scheduler()),
                recovery::isMerging,
                incarnation));
    state.ofRegion().isServing(progress::isServing);
    state.recoversGlobally(progress::recoversGlobally);

    this.antiEntropy =
        new AntiEntropy(state, node.local, node.requests, node.timers, world.scheduler(), settings.repair(), settings.databases(), new WriteSources(node.rings::members, world.hints(), isMoving, data.keyspace::offersClone),
            data.keyspace::resolve);
  }

  void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    antiEntropy.addHandlers(table);
    recovery.addHandlers(table);
    progress.addHandlers(table);
  }
}
