package dev.rondo.cluster.region;

import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.RegionMessages.Doubt;
import dev.rondo.cluster.network.transport.RegionMessages.Evidence;
import dev.rondo.cluster.network.transport.RegionMessages.Report;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A {@link RegionWatermark} for each other region, and one for the scope of the whole cluster. A
 * client of any region may write in that scope, so it counts for the lag of each. Times are
 * monotonic. Not thread-safe.
 */
final class Watermarks {
  /** The number of the whole cluster's scope. */
  static final int CLUSTER = 0;

  private final RegionState state;
  private final Map<Integer, RegionWatermark> byScope = new TreeMap<>();
  private Regions regions = Regions.NONE;
  private List<NodeId> members = List.of();

  Watermarks(RegionState state) {
    this.state = state;
  }

  /** Follows the ring, and draws the conclusions from the reports. */
  @SuppressWarnings("ReferenceEquality") // a ring is replaced only when it changes
  void update(List<NodeId> present, long nowMillis) {
    Regions latest = state.regions();
    if (latest.ring() != regions.ring() || !present.equals(members)) {
      regions = latest;
      members = present;
      follow(nowMillis);
    }
    byScope.values().forEach(watermark -> watermark.weigh(nowMillis));
  }

  private void follow(long nowMillis) {
    Map<Integer, RegionWatermark> before = new HashMap<>(byScope);
    byScope.clear();
    for (Region region : regions.others()) {
      RegionWatermark watermark = before.getOrDefault(region.number(), new RegionWatermark());
      watermark.follow(
          Lists.filter(members, node -> state.dataCentreOf(node).equals(region.name())),
          region.placements(),
          nowMillis);
      byScope.put(region.number(), watermark);
    }
    Ring ring = regions.ring();
    if (ring != null && regions.exist()) {
      RegionWatermark watermark = before.getOrDefault(CLUSTER, new RegionWatermark());
      watermark.follow(
          members,
          IntStream.range(0, Slots.COUNT).mapToObj(ring::preferenceList).distinct().toList(),
          nowMillis);
      byScope.put(CLUSTER, watermark);
    }
  }

  /** The time up to which this region has the writes that were acknowledged in another. */
  long upToMillis(Region region) {
    RegionWatermark own = byScope.get(region.number());
    RegionWatermark ofCluster = byScope.get(CLUSTER);
    return own == null
        ? RegionWatermark.UNKNOWN
        : Math.min(own.upToMillis(), ofCluster == null ? Long.MAX_VALUE : ofCluster.upToMillis());
  }

  List<Doubt> doubts(long nowMillis) {
    return inAllScopes(watermark -> watermark.doubtful(nowMillis));
  }

  /** The senders whose writes a comparison with some nodes should fetch. */
  List<Doubt> missing(List<NodeId> sources, long nowMillis) {
    return inAllScopes(watermark -> watermark.missing(sources, nowMillis));
  }

  private List<Doubt> inAllScopes(Function<RegionWatermark, List<NodeId>> senders) {
    List<Doubt> doubts = new ArrayList<>();
    byScope.forEach((scope, watermark) ->
        senders.apply(watermark).forEach(sender -> doubts.add(new Doubt(scope, sender))));
    return doubts;
  }

  /** The watermark of a doubt's scope; an empty one if the ring has no such scope. */
  RegionWatermark of(Doubt doubt) {
    RegionWatermark known = byScope.get(doubt.scope());
    return known == null ? new RegionWatermark() : known;
  }

  long digestOfMembers() {
    return RegionWatermark.digestOf(members);
  }

  /** A member has answered a question with some doubts. */
  void reported(
      NodeId member, List<Doubt> doubts, Report report, long askedMillis, long nowMillis) {
    if (report.members() != digestOfMembers()) {
      return; // the member may have confirmed writes of a sender that this node does not know
    }
    byScope.forEach((scope, watermark) ->
        watermark.reported(
            member,
            scope == CLUSTER ? report.ofCluster() : report.ofRegion(),
            askedMillis,
            nowMillis));
    boolean isNear = state.isNear(member);
    for (int i = 0; i < Math.min(doubts.size(), report.evidence().size()); i++) {
      Doubt doubt = doubts.get(i);
      Evidence evidence = report.evidence().get(i);
      if (isNear) {
        of(doubt).adopt(doubt.sender(), evidence, askedMillis);
      }
      if (report.countsInRegion() && (!isNear || doubt.scope() == CLUSTER)) {
        of(doubt)
            .testified(member, doubt.sender(), nowMillis - evidence.quietMillis(), askedMillis);
      }
    }
  }

  /** The slots in which the missing writes of some senders may be. */
  BitSet slotsOf(List<Doubt> doubts) {
    boolean needsAll = doubts.stream().anyMatch(doubt -> !of(doubt).keepsItsSlots(doubt.sender()));
    List<NodeId> senders = Lists.map(doubts, Doubt::sender);
    Ring ring = Objects.requireNonNull(regions.ring());
    BitSet slots = new BitSet();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      slots.set(slot, needsAll || !Collections.disjoint(senders, ring.preferenceList(slot)));
    }
    return slots;
  }
}
