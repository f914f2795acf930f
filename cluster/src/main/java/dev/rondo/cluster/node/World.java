package dev.rondo.cluster.node;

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

  /**
   * What a node uses.
   *
   * @param transport sends messages; delivers to this node
   * @param iterations of the event loops on which the transport delivers
   * @param scheduler runs the node's timers
   * @param nanoClock never goes back
   * @param clock the time that the node uses; set with the help of the others
   * @param random for gossip; used by one thread at a time
   * @param store this node's rows
   * @param hints this node's hints, committed together with the rows
   * @param ringFile stores the ring
   * @param takenFile stores which slots the plan in progress has fetched
   * @param leftoversFile stores which lost slots still have rows
   * @param rollbackCountersFile stores what exposes an old copy of the disk
   * @param mergeFile stores which rows are still to be handed over to another cluster
   * @param clockFile stores an upper bound of hybrid time
   * @param flushFile stores whether a flush may be unfinished
   * @param flushRingsFile stores the former rings of retained flushes
   * @param eventLoops those of the iterations, whose delay is measured
   */
  public record World(
      Transport transport,
      Iterations iterations,
      Scheduler scheduler,
      LongSupplier nanoClock,
      ClusterClock clock,
      RandomGenerator random,
      Store store,
      HintStore hints,
      StateFile ringFile,
      StateFile takenFile,
      StateFile leftoversFile,
      StateFile rollbackCountersFile,
      StateFile mergeFile,
      StateFile clockFile,
      StateFile flushFile,
      StateFile flushRingsFile,
      List<Executor> eventLoops) {}

