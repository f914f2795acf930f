package dev.rondo.cluster.region;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.antientropy.Bandwidth;
import dev.rondo.cluster.antientropy.SlotSync;
import dev.rondo.cluster.peer.ReplyCallback;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Handlers;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.RegionMessages.AskProgress;
import dev.rondo.cluster.transport.RegionMessages.Lag;
import dev.rondo.cluster.transport.RegionMessages.Progress;
import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows up to which time this region has the writes of the others, and whether it may serve. It
 * asks all members twice a second, and closes the gaps that a {@link RegionWatermark} finds.
 * Thread-safe.
 */
public final class RegionProgress {
  private static final Logger LOG = LoggerFactory.getLogger(RegionProgress.class);
  private static final long ASK_MILLIS = 500;
  private static final long TIMEOUT_MILLIS = 2000;

  /** After a start, a region that gossip has not named within this time counts as unreachable. */
  private static final long CONTACT_MILLIS = 3000;

  /**
   * A recovering node refuses comparisons, and may wait for a dead one. After this time it counts
   * as failed.
   */
  private static final long RECOVERY_MILLIS = 15_000;

  /**
   * What it uses.
   *
   * @param bandwidth limits the comparisons
   * @param isRecovering whether this node's copy does not count in the whole cluster
   * @param run differs for each start of this node
   */
  public record Dependencies(
      RegionState state,
      Requests requests,
      Timers timers,
      RegionStreams streams,
      SlotSync sync,
      Bandwidth bandwidth,
      BooleanSupplier isRecovering,
      long run) {}

  private record Report(Progress progress, long askedMillis) {}

  private final Dependencies uses;
  private final RegionState state;
  private final Map<NodeId, Long> recoveringSinceMillis = new ConcurrentHashMap<>();
  private volatile boolean isServing;

  @GuardedBy("this")
  private final Map<Integer, RegionWatermark> watermarks = new HashMap<>();

  /** The regions with which a comparison is in progress. */
  @GuardedBy("this")
  private final Set<Integer> comparing = new HashSet<>();

  /** The last answers of the other nodes. */
  @GuardedBy("this")
  private final Map<NodeId, Report> peers = new HashMap<>();

  // Written by the thread that ticks.
  private volatile long beganMillis;
  private boolean hasBegun;
  private long askedMillis;

  public RegionProgress(Dependencies uses) {
    this.uses = uses;
    this.state = uses.state();
    this.beganMillis = uses.timers().monotonicMillis();
    // a node without regions on its disk is filled by a plan, or has been serving all along
    this.isServing = state.regions().own() == null;
  }

  /** False after a restart of the whole region, until it has what the reachable regions had. */
  public boolean isServing() {
    return isServing;
  }

  /** Whether a member counts only in its region, because it has yet to merge the others. */
  public boolean recoversGlobally(NodeId node) {
    return !recoveringSinceMillis.isEmpty() && recoveringSinceMillis.containsKey(node);
  }

  /** One for each other region; none in a cluster without regions. */
  public List<RegionLag> lags() {
    return state.regions().others().stream().map(this::lagOf).toList();
  }

  /** The longest lag that a live node of any region has reported, as it may be by now. */
  public synchronized long longestReportedLagMillis() {
    long longest = 0;
    for (NodeId node : state.live(List.copyOf(peers.keySet()))) {
      Report report = Objects.requireNonNull(peers.get(node));
      for (Lag lag : report.progress().lags()) {
        longest = Math.max(longest, now() - report.askedMillis() + lag.millis());
      }
    }
    return longest;
  }

  /**
   * A node that has just started does not count, because its region's other replicas serve its
   * slots.
   */
  private synchronized RegionLag lagOf(Region region) {
    OptionalLong upTo =
        state.live(state.regions().nodes()).stream()
            .mapToLong(node -> upToMillis(node, region))
            .filter(each -> each != RegionWatermark.UNKNOWN)
            .min();
    return new RegionLag(
        region,
        now() - upTo.orElse(beganMillis),
        upTo.isPresent(),
        watermarkOf(region).isReachable(now()));
  }

  /** The watermark of a node of this region. */
  private synchronized long upToMillis(NodeId node, Region region) {
    if (node.equals(state.self())) {
      return watermarkOf(region).upToMillis();
    }
    Report report = peers.get(node);
    return report == null
        ? RegionWatermark.UNKNOWN
        : report.progress().lags().stream()
            .filter(lag -> lag.region() == region.number())
            .map(lag -> report.askedMillis() - lag.millis())
            .findAny()
            .orElse(RegionWatermark.UNKNOWN);
  }

  @GuardedBy("this")
  private RegionWatermark watermarkOf(Region region) {
    return watermarks.computeIfAbsent(region.number(), first -> new RegionWatermark());
  }

  private long now() {
    return uses.timers().monotonicMillis();
  }

  /** Called several times a second, by one thread. */
  public void tick() {
    Regions regions = state.regions();
    if (!hasBegun) {
      beganMillis = now();
      askedMillis = beganMillis - ASK_MILLIS;
    }
    hasBegun = regions.exist();
    noteRecovering(state.self(), hasBegun && uses.isRecovering().getAsBoolean());
    recoveringSinceMillis.keySet().removeIf(node -> !hasBegun || !state.isLive(node));
    if (!isServing || now() - askedMillis >= ASK_MILLIS) {
      askedMillis = now();
      regions
          .all()
          .forEach(region -> state.live(region.nodes()).forEach(node -> ask(region, node)));
    }
    decide(regions).forEach(Runnable::run);
  }

  private void noteRecovering(NodeId node, boolean isRecovering) {
    if (isRecovering) {
      recoveringSinceMillis.putIfAbsent(node, now());
    } else {
      recoveringSinceMillis.remove(node);
    }
  }

  private void ask(Region region, NodeId node) {
    long millis = now();
    if (!node.equals(state.self())) {
      uses.requests()
          .send(
              node,
              state.addressOf(node),
              ConnectionClass.GOSSIP,
              uses.timers().deadlineIn(TIMEOUT_MILLIS),
              AskProgress::new,
              new ReplyCallback<>(
                  Progress.class, reply -> answered(region, node, reply, millis), () -> {}));
    }
  }

  private synchronized void answered(Region region, NodeId node, Progress reply, long millis) {
    noteRecovering(node, reply.isRecovering());
    peers.put(node, new Report(reply, millis));
    if (state.isNear(node)) {
      isServing |= reply.isServing();
    } else if (canCompareWith(node)) {
      watermarkOf(region).reported(node, reply.stream(), reply.backlogMillis(), millis);
    }
  }

  /** Returns what to do outside the lock. */
  private synchronized List<Runnable> decide(Regions regions) {
    peers.keySet().removeIf(node -> regions.find(each -> each.nodes().contains(node)) == null);
    watermarks.keySet().retainAll(regions.others().stream().map(Region::number).toList());
    List<Runnable> steps = new ArrayList<>();

    for (Region region : regions.others()) {
      RegionWatermark watermark = watermarkOf(region);
      watermark.follow(region.nodes());
      // its own region's hints come first, so that they need not cross the WAN
      RegionWatermark.Comparison due = state.isCaughtUp(state.self()) ? watermark.due(now()) : null;
      if (due != null && comparing.add(region.number())) {
        steps.add(
            () ->
                new RegionSync(uses, region, due.streams().keySet())
                    .run(isComplete -> compared(region, due, isComplete)));
      }
    }
    if (!isServing && regions.others().stream().allMatch(this::hasCaughtUpWith)) {
      LOG.info("this region has the writes of the reachable regions, and serves");
      isServing = true;
    }
    return steps;
  }

  /**
   * A node that is not up, as with a full disk, holds the region back only if a majority needs it.
   */
  private synchronized boolean hasCaughtUpWith(Region region) {
    if (region.nodes().stream().noneMatch(this::canCompareWith)) {
      return now() - beganMillis >= CONTACT_MILLIS;
    }
    List<NodeId> behind =
        state.live(state.regions().nodes()).stream()
            .filter(node -> upToMillis(node, region) == RegionWatermark.UNKNOWN)
            .toList();
    return behind.stream().noneMatch(state::isCaughtUp)
        && IntStream.range(0, Slots.COUNT)
            .mapToObj(state::replicas)
            .filter(replicas -> !Collections.disjoint(replicas, behind))
            .allMatch(
                replicas ->
                    state.live(replicas).stream().filter(node -> !behind.contains(node)).count()
                        > replicas.size() / 2);
  }

  private boolean canCompareWith(NodeId node) {
    return state.isLive(node)
        && (state.isCaughtUp(node)
            || now() - recoveringSinceMillis.getOrDefault(node, now()) < RECOVERY_MILLIS);
  }

  private synchronized void compared(
      Region region, RegionWatermark.Comparison comparison, boolean isComplete) {
    comparing.remove(region.number());
    if (isComplete) {
      watermarkOf(region).compared(comparison);
    }
  }

  private synchronized Progress progressFor(NodeId from, long id) {
    Regions regions = state.regions();
    List<Lag> lags = new ArrayList<>();
    for (Region region : regions.others()) {
      long upTo = watermarkOf(region).upToMillis();
      if (upTo != RegionWatermark.UNKNOWN) {
        lags.add(new Lag(region.number(), now() - upTo));
      }
    }
    Region theirs = regions.find(region -> region.name().equals(state.dataCentreOf(from)));
    return new Progress(
        id,
        (SplitMix.mix(uses.run()) >>> 2) + (theirs == null ? 0 : uses.streams().dropped(theirs)),
        theirs == null ? 0 : uses.streams().backlogMillis(theirs),
        uses.isRecovering().getAsBoolean(),
        isServing,
        lags);
  }

  /** Registers the messages that this class handles. */
  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table.on(
        AskProgress.class, (from, asked, replyTo) -> replyTo.send(progressFor(from, asked.id())));
  }
}
