package dev.rondo.cluster.region;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replication.WriteService;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RegionMessages.AskReport;
import dev.rondo.cluster.network.transport.RegionMessages.CompareSlots;
import dev.rondo.cluster.network.transport.RegionMessages.ComparedSlots;
import dev.rondo.cluster.network.transport.RegionMessages.Doubt;
import dev.rondo.cluster.network.transport.RegionMessages.Evidence;
import dev.rondo.cluster.network.transport.RegionMessages.Lag;
import dev.rondo.cluster.network.transport.RegionMessages.Report;
import dev.rondo.storage.bytes.SplitMix;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows up to which time this region has the writes of the others, and whether it may serve. It
 * asks all members for their reports twice a second, and answers their questions. Thread-safe.
 */
public final class RegionProgress {
  private static final Logger LOG = LoggerFactory.getLogger(RegionProgress.class);

  private static final long ASK_MILLIS = 500;
  private static final long TIMEOUT_MILLIS = 2000;

  /** Another node reports its lag up to a second late. */
  private static final long HEALTHY_LAG_MILLIS = 3000;

  /** After a start, a lost region has not returned if gossip has not named it within this time. */
  private static final long CONTACT_MILLIS = 3000;

  /** How long a restarted region waits for one that may have written meanwhile. */
  private static final long PATIENCE_MILLIS = 60_000;

  /** By how much two clocks may differ that count as equal. */
  private static final long CLOCK_ERROR_MILLIS = 1000;

  /**
   * A recovering node refuses comparisons, and may wait for a dead one. After this time it counts
   * as failed.
   */
  private static final long RECOVERY_MILLIS = 15_000;

  /**
   * What it uses.
   *
   * @param members the nodes that may coordinate writes
   * @param isRecovering whether this node's copy does not count in the whole cluster
   * @param clock the cluster's time
   * @param certainMillis a time that has passed even if the clock is wrong; 0 if none is known
   * @param run differs for each start of this node
   */
  public record Dependencies(
      RegionState state,
      Requests requests,
      Timers timers,
      Supplier<List<NodeId>> members,
      RegionStreams streams,
      Confirmations confirmations,
      RegionSync sync,
      BooleanSupplier isRecovering,
      RegionsFile file,
      InstantSource clock,
      LongSupplier certainMillis,
      long run) {}

  /** The services that confirm the writes of other nodes. */
  public record Confirmations(
      WriteService ofCluster, WriteService ofRegion, WriteService imports) {}

  private final Dependencies uses;
  private final RegionState state;
  private final Map<NodeId, Long> recoveringSinceMillis = new ConcurrentHashMap<>();

  /** False if this node may have lost writes that the saved watermarks include. */
  private final boolean keepsWatermarks;

  /** When this node last waited for live nodes of a region, by its number. */
  @GuardedBy("this")
  private final Map<Integer, Long> awaitedMillis = new HashMap<>();

  private volatile boolean isServing;
  private volatile boolean hasLaggingRegions;
  private volatile long exchangeMillis = RegionLag.UNKNOWN;

  @GuardedBy("this")
  private final MemberReports reports;

  @GuardedBy("this")
  private final Watermarks watermarks;

  @GuardedBy("this")
  private final GapRepair gaps;

  // Written by the thread that ticks.
  private volatile long beganMillis;
  private boolean hasBegun;
  private long askedMillis;
  private long outvotedMillis;

  /** Since when this node may lack writes of its own region; null while it has them. */
  private volatile @Nullable Long minoritySinceMillis;

  public RegionProgress(Dependencies uses) {
    this.uses = uses;
    this.state = uses.state();
    this.reports = new MemberReports(state);
    this.watermarks = new Watermarks(state);
    this.gaps = new GapRepair(uses, reports, watermarks);
    this.beganMillis = uses.timers().monotonicMillis();
    this.keepsWatermarks = !uses.isRecovering().getAsBoolean();
    // a node without regions on its disk is filled by a plan, or has been serving all along
    this.isServing = state.regions().own() == null;
  }

  /** False after a restart of the whole region, while it waits for the writes of the others. */
  public boolean isServing() {
    return isServing;
  }

  /** Ends that wait at an operator's command. The region's other nodes follow. */
  public synchronized void serveAlone() {
    if (!isServing) {
      LOG.warn("this region serves without waiting for the others, as an operator has commanded");
      isServing = true;
    }
  }

  /** Whether a member counts only in its region, because it has yet to merge the others. */
  public boolean recoversGlobally(NodeId node) {
    return !recoveringSinceMillis.isEmpty() && recoveringSinceMillis.containsKey(node);
  }

  /** Whether any region is catching up with another that has live nodes. */
  public boolean hasLaggingRegions() {
    return hasLaggingRegions;
  }

  /**
   * The longest lag of another region, plus the longest of this one; or {@link RegionLag#UNKNOWN}.
   */
  public long exchangeMillis() {
    return exchangeMillis;
  }

  /** One for each other region; none in a cluster without regions. */
  public List<RegionLag> lags() {
    return state.regions().others().stream().map(this::lagOf).toList();
  }

  /**
   * For how long this node may have missed the writes of its own region, because a majority there
   * has done without it; usually 0.
   */
  public long minorityMillis() {
    Long since = minoritySinceMillis;
    return since == null ? 0 : Math.max(1, now() - since);
  }

  /** A node sees the majority again a moment before it learns that it has to catch up. */
  private void noteMinority() {
    Region own = hasBegun ? state.regions().own() : null;
    if (own != null && !hasLiveMajorities(own)) {
      outvotedMillis = now();
      if (minoritySinceMillis == null) {
        minoritySinceMillis = outvotedMillis;
      }
    } else if (state.isCaughtUp(state.self()) && now() - outvotedMillis >= HEALTHY_LAG_MILLIS) {
      minoritySinceMillis = null;
    }
  }

  /** Whether most of a region's replicas of every slot are live. */
  private boolean hasLiveMajorities(Region region) {
    return region.placements().stream().allMatch(state::hasMajority);
  }

  /** The longest lag that a live node of any region has reported, as it may be by now. */
  public synchronized long longestReportedLagMillis() {
    return reports.longestLagMillis(_ -> true, now());
  }

  private synchronized RegionLag lagOf(Region region) {
    long upTo = watermarks.upToMillis(region);

    if (upTo != RegionWatermark.UNKNOWN) {
      return new RegionLag(region, now() - upTo);
    }
    long savedMillis = savedWatermark(region);
    return new RegionLag(
        region,
        savedMillis == 0 || !state.isReady()
            ? RegionLag.UNKNOWN
            : Math.max(0, uses.clock().millis() - savedMillis) + CLOCK_ERROR_MILLIS);
  }

  /** The watermark of the last run, in milliseconds since 1970; 0 if there is none. */
  private long savedWatermark(Region region) {
    return keepsWatermarks ? uses.file().ofLastRun().of(region).upToMillis() : 0;
  }

  private synchronized RegionsFile.Contents toSave() {
    long certainMillis = uses.certainMillis().getAsLong();
    List<RegionsFile.Other> others = new ArrayList<>();
    for (Region region : state.regions().others()) {
      long upTo = watermarks.upToMillis(region);
      long present = upTo == RegionWatermark.UNKNOWN ? 0 : certainMillis - (now() - upTo);
      boolean isLost = state.live(region.nodes()).isEmpty() && (isServing || wasLost(region));
      others.add(
          new RegionsFile.Other(
              region.number(), Math.max(present, savedWatermark(region)), isLost));
    }
    return new RegionsFile.Contents(certainMillis, others);
  }

  private long now() {
    return uses.timers().monotonicMillis();
  }

  /** Called several times a second, by one thread. */
  public void tick() {
    if (!hasBegun) {
      beganMillis = now();
      askedMillis = beganMillis - ASK_MILLIS;
    }
    hasBegun = state.regions().exist();
    recoveringSinceMillis.keySet().removeIf(node -> !hasBegun || !state.isLive(node));
    noteRecovering(state.self(), hasBegun && uses.isRecovering().getAsBoolean());
    noteMinority();
    List<NodeId> members = hasBegun ? uses.members().get() : List.of();
    RegionComparison comparison = decide(members);
    if (comparison != null) {
      comparison.tick();
    }
    if (hasBegun) {
      uses.file().saveIfDue(toSave());
      long own = lags().stream().mapToLong(RegionLag::millis).max().orElse(0);
      exchangeMillis =
          own == RegionLag.UNKNOWN ? own : own + longestReportedLagMillis() + ASK_MILLIS;
    }
    boolean isDue = !isServing || now() - askedMillis >= ASK_MILLIS;
    askedMillis = isDue ? now() : askedMillis;
    List<Doubt> doubts = doubts();
    for (NodeId node : state.live(members)) {
      if (isDue || (!doubts.isEmpty() && state.isNear(node))) {
        ask(node, doubts);
      }
    }
  }

  private synchronized List<Doubt> doubts() {
    return watermarks.doubts(now());
  }

  private void noteRecovering(NodeId node, boolean isRecovering) {
    if (isRecovering) {
      recoveringSinceMillis.putIfAbsent(node, now());
    } else {
      recoveringSinceMillis.remove(node);
    }
  }

  private void ask(NodeId node, List<Doubt> doubts) {
    long millis = now();
    Consumer<Report> answered = report -> answered(node, doubts, report, millis);
    if (node.equals(state.self())) {
      answered.accept(reportFor(node, new AskReport(0, doubts)));
    } else {
      uses.requests()
          .send(
              node,
              state.addressOf(node),
              ConnectionClass.GOSSIP,
              uses.timers().deadlineIn(TIMEOUT_MILLIS),
              id -> new AskReport(id, doubts),
              new ReplyCallback<>(Report.class, answered, () -> {}));
    }
  }

  private synchronized void answered(NodeId node, List<Doubt> doubts, Report report, long millis) {
    noteRecovering(node, report.isRecovering());
    reports.add(node, report, millis);
    watermarks.reported(node, doubts, report, millis, now());
    isServing |= state.isNear(node) && report.isServing();
  }

  /** Returns the comparison that this node leads; null for none. */
  private synchronized @Nullable RegionComparison decide(List<NodeId> members) {
    reports.update(members, now());
    gaps.endComparison();
    watermarks.update(members, now());
    if (!isServing && Lists.filter(state.regions().others(), this::waitsFor).isEmpty()) {
      LOG.info("this region has the writes of the reachable regions, and serves");
      isServing = true;
    }
    List<Region> live =
        Lists.filter(state.regions().all(), each -> !state.live(each.nodes()).isEmpty());
    // without a majority, the lags grow although nothing is being sent
    hasLaggingRegions =
        live.stream().anyMatch(this::isAheadOfAnother) && Lists.all(live, this::hasLiveMajorities);
    return gaps.comparison();
  }

  private synchronized boolean isAheadOfAnother(Region region) {
    return (region.number() != state.region() && lagOf(region).exceeds(HEALTHY_LAG_MILLIS))
        || reports.longestLagMillis(number -> number == region.number(), now())
            > HEALTHY_LAG_MILLIS;
  }

  /** Without enough replicas of the other region, or of this one, the lag stays unknown. */
  private synchronized boolean waitsFor(Region region) {
    List<NodeId> awaited = Lists.filter(region.nodes(), this::isAwaited);
    if (watermarks.upToMillis(region) != RegionWatermark.UNKNOWN) {
      return false;
    } else if (!awaited.isEmpty()) {
      awaitedMillis.put(region.number(), now());
      return !gaps.hasMergedAll(awaited);
    }
    boolean isExpected = state.live(region.nodes()).isEmpty() && !wasLost(region);
    return isExpected
        ? now() - awaitedMillis.getOrDefault(region.number(), beganMillis) < PATIENCE_MILLIS
        : now() - beganMillis < CONTACT_MILLIS;
  }

  /** Whether a region was lost when this node stopped, and has not been seen since. */
  private synchronized boolean wasLost(Region region) {
    return uses.file().ofLastRun().of(region).isLost()
        && !awaitedMillis.containsKey(region.number());
  }

  private synchronized boolean isAwaited(NodeId node) {
    return reports.counts(node)
        || (state.isLive(node)
            && now() - recoveringSinceMillis.getOrDefault(node, now()) < RECOVERY_MILLIS);
  }

  private synchronized Report reportFor(NodeId from, AskReport asked) {
    Regions regions = state.regions();
    List<Lag> lags = new ArrayList<>();
    for (Region region : regions.others()) {
      long upTo = watermarks.upToMillis(region);
      if (upTo != RegionWatermark.UNKNOWN) {
        lags.add(new Lag(region.number(), Math.max(0, now() - upTo)));
      }
    }
    List<Evidence> evidence = new ArrayList<>();
    for (Doubt doubt : asked.doubts()) {
      evidence.add(watermarks.of(doubt).evidence(doubt.sender(), quietMillis(doubt), now()));
    }
    Region theirs = regions.find(region -> region.name().equals(state.dataCentreOf(from)));
    long run = 1 + (SplitMix.mix(uses.run()) >>> 2);
    return new Report(
        asked.id(),
        RegionWatermark.digestOf(uses.members().get()),
        uses.streams().stateOf(theirs, false, run),
        uses.streams().stateOf(theirs, true, run),
        uses.isRecovering().getAsBoolean(),
        !state.isRecovering(),
        isServing,
        lags,
        evidence);
  }

  private long quietMillis(Doubt doubt) {
    Confirmations services = uses.confirmations();
    if (doubt.sender().equals(state.self())) {
      return 0; // this node's own writes need no confirmation
    } else if (doubt.scope() == Watermarks.CLUSTER) {
      return services.ofCluster().quietMillis(doubt.sender());
    }
    return Math.min(
        services.ofRegion().quietMillis(doubt.sender()),
        services.imports().quietMillis(doubt.sender()));
  }

  /** Registers the messages that this class handles. */
  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table
        .on(AskReport.class, (from, asked, replyTo) -> replyTo.send(reportFor(from, asked)))
        .on(
            CompareSlots.class,
            (from, asked, replyTo) ->
                replyTo.send(
                    new ComparedSlots(asked.id(), uses.sync().work(from, asked).toByteArray())));
  }
}
