package dev.rondo.cluster.region;

import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.RegionMessages.Evidence;
import dev.rondo.cluster.network.transport.RegionMessages.StreamState;
import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.version.LeaseActors;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The time up to which this region has the acknowledged writes of one scope: {@code
 * cluster/REGIONS.md}, "The watermark". Each member that may coordinate them is a <i>sender</i>,
 * and reports the age of its backlog. A sender is <i>doubtful</i> while it is silent, or its stream
 * has a gap. The scope's replicas then speak for it as <i>witnesses</i>, because a majority of them
 * has confirmed each of its acknowledged writes. Pure; times are monotonic.
 */
final class RegionWatermark {
  static final long UNKNOWN = Long.MIN_VALUE;

  /** A member is silent if it has answered no question that was sent within this time. */
  static final long SILENT_MILLIS = 1500;

  /**
   * The sender that stands for all former members, also those that this node has never known. Each
   * change of the members is a gap in its stream. No node has this id.
   */
  static final NodeId FORMER_MEMBERS = new NodeId(LeaseActors.ofRegion(0));

  /** When it was asked, a witness had confirmed no write of a sender since a time. */
  private record Testimony(long confirmedMillis, long askedMillis) {}

  private static final class Sender {
    /** The region has the sender's writes that were acknowledged before this time. */
    long upToMillis = UNKNOWN;

    /** The region also has the writes that began before this time, even if acknowledged later. */
    long reportedMillis = UNKNOWN;

    long heardMillis = UNKNOWN;
    @Nullable StreamState stream;

    /** The gap before the present stream is older than this time. */
    long streamSinceMillis;

    /** The number of the last stream whose gap is closed; 0 for none. */
    long completeStream;

    final Map<NodeId, Testimony> testimonies = new HashMap<>();

    /** The region has what each of these nodes had of the sender's slots at a time. */
    final Map<NodeId, Long> comparedMillis = new HashMap<>();

    boolean isSilent(long nowMillis) {
      return heardMillis < nowMillis - SILENT_MILLIS;
    }

    boolean isDoubtful(long nowMillis) {
      return isSilent(nowMillis) || stream == null || stream.number() != completeStream;
    }

    long comparedWith(NodeId node) {
      return comparedMillis.getOrDefault(node, UNKNOWN);
    }
  }

  private final Map<NodeId, Sender> senders = new TreeMap<>();
  private Collection<List<NodeId>> placements = List.of();
  private StreamState ofFormerMembers = new StreamState(1, false, 0);

  /** A replica may have got earlier writes from a plan, without confirming them. */
  private long placedMillis;

  /**
   * Follows a new ring.
   *
   * @param replicas the different sets of replicas that the scope's slots have
   */
  void follow(List<NodeId> members, Collection<List<NodeId>> replicas, long nowMillis) {
    placements = replicas;
    placedMillis = nowMillis;
    long present = upToMillis();
    Sender former = senders.computeIfAbsent(FORMER_MEMBERS, _ -> new Sender());
    for (NodeId member : members) {
      if (!senders.containsKey(member)) {
        Sender joined = new Sender();
        joined.upToMillis = present;
        senders.put(member, joined);
      }
    }
    StreamState stream = new StreamState(digestOf(members), false, 0);
    if (!stream.equals(ofFormerMembers)) {
      ofFormerMembers = stream;
      former.completeStream = 0;
      former.upToMillis = present;
      senders.keySet().removeIf(node -> !node.equals(FORMER_MEMBERS) && !members.contains(node));
      reported(FORMER_MEMBERS, stream, nowMillis, nowMillis);
    }
  }

  /** Positive, and the same in any order. */
  static long digestOf(List<NodeId> members) {
    return 1 + (members.stream().mapToLong(member -> SplitMix.mix(member.actor())).sum() >>> 2);
  }

  /** {@link #UNKNOWN} until the region has caught up once. */
  long upToMillis() {
    return senders.values().stream().mapToLong(sender -> sender.upToMillis).min().orElse(UNKNOWN);
  }

  /** A member has answered a question. */
  void reported(NodeId member, StreamState stream, long askedMillis, long nowMillis) {
    Sender sender = senders.get(member);
    if (sender == null || askedMillis < sender.heardMillis) {
      return;
    }
    if (sender.stream == null || sender.stream.number() != stream.number()) {
      sender.streamSinceMillis = nowMillis;
    }
    sender.stream = stream;
    sender.heardMillis = askedMillis;
    takeReport(sender);
  }

  private static void takeReport(Sender sender) {
    StreamState stream = sender.stream;
    if (stream != null && stream.number() == sender.completeStream) {
      sender.reportedMillis =
          Math.max(sender.reportedMillis, sender.heardMillis - stream.backlogMillis());
      sender.upToMillis = Math.max(sender.upToMillis, sender.reportedMillis);
    }
  }

  List<NodeId> doubtful(long nowMillis) {
    return Lists.filter(
        List.copyOf(senders.keySet()), node -> senderOf(node).isDoubtful(nowMillis));
  }

  private Sender senderOf(NodeId node) {
    return Objects.requireNonNull(senders.get(node));
  }

  /** A node whose copy counts has said when it last confirmed a write of a sender. */
  void testified(NodeId witness, NodeId node, long confirmedMillis, long askedMillis) {
    if (senders.containsKey(node)) {
      senderOf(node).testimonies.put(witness, new Testimony(confirmedMillis, askedMillis));
    }
  }

  /** What this node knows of a sender, for another node of its region. */
  Evidence evidence(NodeId node, long quietMillis, long nowMillis) {
    Sender sender = senders.getOrDefault(node, new Sender());
    long lagMillis = sender.upToMillis == UNKNOWN ? -1 : Math.max(0, nowMillis - sender.upToMillis);
    return new Evidence(quietMillis, lagMillis, sender.completeStream);
  }

  /** What the region has does not depend on the node that has found it out. */
  void adopt(NodeId node, Evidence evidence, long askedMillis) {
    Sender sender = senders.get(node);
    if (sender == null
        || evidence.lagMillis() < 0
        || (node.equals(FORMER_MEMBERS) && evidence.completeStream() != ofFormerMembers.number())) {
      return;
    }
    sender.upToMillis = Math.max(sender.upToMillis, askedMillis - evidence.lagMillis());
    if (sender.stream != null && sender.stream.number() == evidence.completeStream()) {
      sender.completeStream = evidence.completeStream();
      takeReport(sender);
    }
  }

  /** The region has everything that some nodes had of a sender's slots at a time. */
  void compared(NodeId node, List<NodeId> sources, long beganMillis) {
    if (senders.containsKey(node)) {
      sources.forEach(source -> senderOf(node).comparedMillis.put(source, beganMillis));
    }
  }

  /** Draws the conclusions from the testimonies and the comparisons. */
  void weigh(long nowMillis) {
    reported(FORMER_MEMBERS, ofFormerMembers, nowMillis, nowMillis);
    for (NodeId node : doubtful(nowMillis)) {
      Sender sender = senderOf(node);
      long attested = attestedMillis(sender);
      sender.upToMillis = Math.max(sender.upToMillis, attested);
      StreamState stream = sender.stream;
      // a dropped write may be acknowledged later, and be only on its sender until then
      if (stream != null
          && attested >= sender.streamSinceMillis
          && (!stream.hasDropped() || sender.comparedWith(node) >= sender.streamSinceMillis)) {
        sender.completeStream = stream.number();
        takeReport(sender);
      }
    }
  }

  /** The time up to which every majority of every slot has a witness that hides nothing. */
  private long attestedMillis(Sender sender) {
    long attested = placements.isEmpty() ? UNKNOWN : Long.MAX_VALUE;
    Map<NodeId, Long> cleared = new HashMap<>();
    Function<NodeId, Long> clearing = witness -> clearedMillis(sender, witness);
    for (List<NodeId> replicas : placements) {
      long[] times = new long[replicas.size()];
      Arrays.setAll(times, i -> cleared.computeIfAbsent(replicas.get(i), clearing));
      Arrays.sort(times);
      attested = Math.min(attested, times[replicas.size() / 2]);
    }
    return attested;
  }

  /** The region has every write of a sender that a witness has confirmed before this time. */
  private long clearedMillis(Sender sender, NodeId witness) {
    Testimony testimony = sender.testimonies.get(witness);
    long compared = sender.comparedWith(witness);
    return testimony == null || hasMore(sender, witness)
        ? compared
        : Math.max(compared, testimony.askedMillis());
  }

  /** Whether a witness may have a write of a sender that this region lacks. */
  private boolean hasMore(Sender sender, NodeId witness) {
    Testimony testimony = sender.testimonies.get(witness);
    return testimony != null
        && Math.max(testimony.confirmedMillis(), placedMillis)
            >= Math.max(sender.reportedMillis, sender.comparedWith(witness));
  }

  /**
   * The senders whose writes a comparison with some nodes should fetch. These nodes may also be of
   * third regions, which have imported writes of a lost one.
   */
  List<NodeId> missing(List<NodeId> sources, long nowMillis) {
    return Lists.filter(
        doubtful(nowMillis),
        node ->
            senderOf(node).upToMillis < nowMillis - SILENT_MILLIS
                && sources.stream().anyMatch(source -> helps(source, node, nowMillis)));
  }

  private boolean helps(NodeId source, NodeId node, long nowMillis) {
    Sender sender = senderOf(node);
    return hasMore(sender, source)
        && (sender.isSilent(nowMillis) || sender.comparedWith(source) < sender.streamSinceMillis);
  }

  /** Whether a sender's missing writes can only be in the slots that it has in the present ring. */
  boolean keepsItsSlots(NodeId node) {
    return !node.equals(FORMER_MEMBERS)
        && senders.containsKey(node)
        && senderOf(node).reportedMillis > placedMillis;
  }
}
