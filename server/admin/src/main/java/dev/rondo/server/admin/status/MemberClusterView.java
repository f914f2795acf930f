package dev.rondo.server.admin.status;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.replica.Doubt;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.placement.movement.MoveProgress;
import dev.rondo.cluster.placement.ringchange.ClusterAdmission;
import dev.rondo.cluster.placement.share.Delay;
import dev.rondo.cluster.region.RegionLag;
import dev.rondo.cluster.repair.antientropy.RepairStatus;
import dev.rondo.cluster.request.transaction.StuckTransaction;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.upgrade.ClusterVersion;
import dev.rondo.server.admin.clustermetadata.EventList;
import dev.rondo.server.admin.doctor.Facts;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.admin.metrics.ForwardedShare;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.json.Json;
import dev.rondo.server.routing.peer.DoctorQuestion;
import dev.rondo.storage.Completion;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.version.WriteIntent;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The view of a member of a cluster. */
public final class MemberClusterView implements ClusterView {
  private static final int LISTED_DOUBTS = 100;

  private static final Comparator<Layout.Node> BY_PLACE =
      Comparator.comparing(Layout.Node::dataCentre)
          .thenComparing(Layout.Node::rack)
          .thenComparingInt(node -> node.label().length())
          .thenComparing(Layout.Node::label);

  /** Each step of a change of the ring changes one of these figures. */
  private record Progress(long epoch, long slots, long bytes) {}

  private final Node node;
  private final Config config;
  private final DiskStore store;
  private final HintStore hints;
  private final EventList events;
  private final ForwardedShare forwardedShare;
  private final InstantSource clock;
  private final LongSupplier nanoClock;
  private final long startedNanos;
  private Progress progress = new Progress(0, 0, 0);
  private volatile long progressNanos;
  private volatile @Nullable Long oneMasterNanos;

  public MemberClusterView(
      Node node,
      Config config,
      DiskStore store,
      EventList events,
      ForwardedShare forwardedShare,
      InstantSource clock,
      LongSupplier nanoClock) {
    this.events = events;
    this.forwardedShare = forwardedShare;
    this.node = node;
    this.config = config;
    this.store = store;
    this.hints = store.hints();
    this.clock = clock;
    this.nanoClock = nanoClock;
    this.startedNanos = nanoClock.getAsLong();
    this.progressNanos = startedNanos;
  }

  /** Notes the progress of a change of the ring; to be called regularly, on one thread. */
  public void tick() {
    MoveProgress move = node.moveProgress();
    Progress now = new Progress(node.state().epoch(), move.slotsDone(), move.bytesTaken());
    if (!now.equals(progress)) {
      progress = now;
      progressNanos = nanoClock.getAsLong();
    }
  }

  @Override
  public Layout layout(Supplier<String> address) {
    MembershipView view = node.members();
    Topology topology = node.topology();
    Map<NodeId, Long> clocks = node.clocks().offsetsMillis();
    Map<NodeId, Layout.Node> nodes = new HashMap<>();
    for (Member member : view.members()) {
      boolean isReplaced = topology != null && topology.identity().hasReplaced(member.id());
      if (!(member.hasLeft() || isReplaced) || member.id().equals(view.self().id())) {
        nodes.put(member.id(), describe(member, view, clocks.getOrDefault(member.id(), 0L)));
      }
    }
    if (topology != null) {
      Stream.of(topology.origin(), topology.target())
          .flatMap(ring -> ring.nodes().stream())
          .forEach(placed ->
              nodes.computeIfAbsent(
                  placed.id(), id -> unmet(id, placed.dataCentre(), placed.rack())));
    }
    List<NodeId> donors = node.state().donors();
    donors.forEach(
        donor -> nodes.computeIfAbsent(donor, id -> unmet(id, view.self().dataCentre(), "")));
    return new Layout(
        view.self().id(),
        nodes.values().stream().sorted(BY_PLACE).toList(),
        topology == null ? List.of() : topology.ring().ranges(),
        Stream.of(StorageSettings.CONSISTENCY_READ, StorageSettings.CONSISTENCY_WRITE)
            .map(config::get)
            .distinct()
            .toList(),
        topology == null ? null : change(topology),
        topology != null && topology.identity().version() < ClusterVersion.CURRENT,
        topology != null && topology.identity().isProvisional(),
        view.strangers().stream().map(ClusterAdmission::describe).toList(),
        donors);
  }

  /** A node that gossip has not named since this node's start. */
  private Layout.Node unmet(NodeId id, String dataCentre, String rack) {
    return new Layout.Node(
        id,
        id.toString(),
        dataCentre,
        rack,
        Layout.State.DOWN,
        0,
        true,
        events.nameOf(id),
        events.downSinceMillis(id));
  }

  private Layout.Node describe(Member member, MembershipView view, long clockOffsetMillis) {
    Layout.State state =
        switch (member.state()) {
          case JOINING -> Layout.State.JOINING;
          case CATCHING_UP -> Layout.State.CATCHING_UP;
          case UP, LEAVING -> Layout.State.UP;
          case LEFT -> Layout.State.DOWN;
        };
    return new Layout.Node(
        member.id(),
        member.clientAddress().toString(),
        member.dataCentre(),
        member.rack(),
        view.isLive(member.id()) ? state : Layout.State.DOWN,
        clockOffsetMillis,
        member.protocolVersion() >= ClusterVersion.CURRENT,
        events.nameOf(member.id()),
        events.downSinceMillis(member.id()));
  }

  private static Layout.@Nullable Change change(Topology topology) {
    Plan plan = topology.plan();
    return plan == null
        ? null
        : new Layout.Change(
            Json.name(plan.kind()),
            plan.kind() == Plan.Kind.LEAVE
                ? onlyIn(topology.origin(), topology.target())
                : onlyIn(topology.target(), topology.origin()),
            topology.participants(),
            plan.phase() == Plan.Phase.PREPARE ? List.of() : plan.other().ranges());
  }

  private static List<NodeId> onlyIn(Ring ring, Ring other) {
    return ring.nodes().stream()
        .filter(each -> !other.nodes().contains(each))
        .map(RingNode::id)
        .toList();
  }

  @Override
  public boolean isCaughtUp() {
    return node.state()
        .scopeOf(config.get(StorageSettings.CONSISTENCY_WRITE))
        .isCaughtUp(node.state().self());
  }

  @Override
  public List<Facts.Hints> hints() {
    return node.members().members().stream()
        .filter(member -> !member.hasLeft())
        .map(Member::id)
        .map(id ->
            new Facts.Hints(
                id.toString(),
                hints.count(id.actor()),
                hints.bytes(id.actor()),
                hints.overflown(id.actor())))
        .filter(kept -> kept.count() > 0 || kept.isOverflown())
        .toList();
  }

  @Override
  public Facts.Leases leases() {
    MembershipView view = node.members();
    LeaseShare share = view.self().share();
    Delay delay = node.shares().delay();
    Map<String, Long> roundTrips = new TreeMap<>();
    for (NodeId other : view.liveOthers()) {
      roundTrips.put(other.toString(), TimeUnit.NANOSECONDS.toMicros(node.roundTripNanos(other)));
    }
    return new Facts.Leases(
        node.leases(config.get(StorageSettings.CONSISTENCY_WRITE)).count(),
        share.percent(),
        share.phase(),
        delay.usualMillis(),
        delay.cause(),
        roundTrips,
        forwarding(),
        node.regions().exist() ? regions() : null,
        hasShownOneMaster() ? true : null);
  }

  /** Notes that a cluster client has got a slot map with one master. */
  public void noteOneMaster() {
    oneMasterNanos = nanoClock.getAsLong();
  }

  private boolean hasShownOneMaster() {
    Long last = oneMasterNanos;
    return last != null && nanoClock.getAsLong() - last < TimeUnit.HOURS.toNanos(1);
  }

  private Facts.Regions regions() {
    List<Facts.DoubleClaim> claims =
        node.doubleClaims().stream()
            .map(found -> new Facts.DoubleClaim(found.prefix(), found.locks(), found.elements()))
            .toList();
    return new Facts.Regions(
        lags().stream().map(this::describe).toList(),
        IntStream.range(0, config.get(StorageSettings.DATABASES))
            .mapToLong(store::tombstones)
            .sum(),
        !node.recovery().isMergingRegion(),
        claims.isEmpty() ? null : claims);
  }

  private Facts.Region describe(RegionLag lag) {
    long target = lag.region().hintTarget().actor();
    return new Facts.Region(
        lag.region().name(), lag.millis(), lag.isKnown(), hints.count(target), hints.bytes(target));
  }

  @Override
  public List<RegionLag> lags() {
    return node.regionProgress().lags();
  }

  private Facts.@Nullable Forwarding forwarding() {
    ForwardedShare.Counts counts = forwardedShare.lastMinute();
    long commands = counts.local() + counts.forwarded();
    return commands == 0 ? null : new Facts.Forwarding(commands, counts.forwarded());
  }

  /** A node without a place in the ring has no leases to wait for. */
  @Override
  public boolean isCold() {
    Topology topology = node.topology();
    return topology != null && topology.contains(node.state().self()) && node.shares().isCold();
  }

  @Override
  public Facts.Repair repair() {
    RepairStatus status = node.repair().status();
    return new Facts.Repair(
        status.slotsDone(),
        status.slots(),
        status.urgent(),
        status.differences(),
        status.passes() == 0 ? millisSince(startedNanos) : clock.millis() - status.lastPassMillis(),
        TimeUnit.SECONDS.toMillis(config.get(ClusterSettings.REPAIR_INTERVAL)));
  }

  @Override
  public Facts.@Nullable Move move() {
    Topology topology = node.topology();
    MoveProgress move = node.moveProgress();
    return topology == null || topology.plan() == null
        ? null
        : new Facts.Move(
            move.slotsDone(),
            move.slotsInAll(),
            millisSince(progressNanos),
            move.bytesTaken(),
            move.millis());
  }

  @Override
  public Facts.@Nullable Recovery recovery() {
    List<String> unmerged = node.recovery().unmerged().stream().map(NodeId::toString).toList();
    return node.recovery().isMerging() ? new Facts.Recovery(false, unmerged) : null;
  }

  @Override
  public Facts.@Nullable OpenTransaction openTransaction() {
    StuckTransaction stuck = node.keyspace().stuck();
    if (stuck == null) {
      return null;
    }
    WriteIntent intent = stuck.intent();
    return new Facts.OpenTransaction(
        "%x-%x".formatted(intent.time(), intent.origin()),
        intent.recordSlot(),
        node.hybridTime().millisSince(intent.time()),
        stuck.reason());
  }

  @Override
  public Facts.@Nullable Doubts doubts() {
    List<Doubt> all = node.doubts().unresolved();
    Set<String> replicas = new TreeSet<>();
    for (Doubt doubt : all) {
      ClusterState scope =
          doubt.region() == 0 ? node.state() : node.state().scopeOf(Level.Named.LOCAL_QUORUM);
      doubt
          .ballots()
          .keySet()
          .forEach(key ->
              scope.replicas(key.slot()).forEach(replica -> replicas.add(replica.toString())));
    }
    replicas.remove(node.state().self().toString());
    List<String> first = all.stream().limit(LISTED_DOUBTS).map(Doubt::toString).toList();
    return all.isEmpty() ? null : new Facts.Doubts(all.size(), first, List.copyOf(replicas));
  }

  private long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - nanos);
  }

  @Override
  public void ask(NodeId other, List<String> words, Completion<String> done) {
    DoctorQuestion.send(node.forwarder(), other, words, done);
  }
}
