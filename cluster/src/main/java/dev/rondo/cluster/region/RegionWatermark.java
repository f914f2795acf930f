package dev.rondo.cluster.region;

import dev.rondo.cluster.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The time up to which this node's slots have the writes of one other region. Each member there
 * reports the age of its backlog. That says nothing about writes that have fallen out of its
 * stream: those of a member that has failed, and dropped hints. Such a gap stops the watermark
 * until this node has compared its copies with that region. Pure; times are monotonic.
 */
final class RegionWatermark {
  static final long UNKNOWN = Long.MIN_VALUE;

  /** A member counts as failed when others of its region have answered for so long without it. */
  private static final long SILENT_MILLIS = 3000;

  /** A comparison waits for longer backlogs, which bring the same rows for less. */
  private static final long DRAINED_MILLIS = 2000;

  /** What a comparison knew of the members' streams when it began. Failed members have none. */
  record Comparison(long beganMillis, Map<NodeId, Long> streams) {}

  private static final class Sender {
    long upToMillis = UNKNOWN;

    /** The stream that has had no gap since the last comparison; null for none. */
    @Nullable Long completeStream;

    /** Whether it had failed before the last comparison, and has not returned. */
    boolean isExcused;

    long stream;
    long backlogMillis;
    long heardMillis = UNKNOWN;
  }

  private final Map<NodeId, Sender> senders = new TreeMap<>();
  private long comparedMillis = UNKNOWN;
  private long heardMillis = UNKNOWN;

  /** Since when the region has answered without a pause. */
  private long reachedMillis;

  /** A member that has left the ring counts until a comparison has covered its last writes. */
  void follow(List<NodeId> members) {
    members.forEach(this::senderOf);
    senders
        .entrySet()
        .removeIf(each -> each.getValue().isExcused && !members.contains(each.getKey()));
  }

  private Sender senderOf(NodeId member) {
    Sender sender = senders.get(member);
    if (sender == null) {
      sender = new Sender();
      sender.upToMillis = upToMillis();
      senders.put(member, sender);
    }
    return sender;
  }

  /** A member has answered a question that was sent at a time. */
  void reported(NodeId member, long stream, long backlogMillis, long askedMillis) {
    reachedMillis = isReachable(askedMillis) ? reachedMillis : askedMillis;
    heardMillis = Math.max(heardMillis, askedMillis);
    Sender sender = senderOf(member);
    sender.stream = stream;
    sender.backlogMillis = backlogMillis;
    sender.heardMillis = askedMillis;
    if (sender.isExcused) {
      sender.upToMillis = upToMillis();
      sender.isExcused = false;
      sender.completeStream = stream;
    }
    if (Objects.equals(sender.completeStream, stream)) {
      sender.upToMillis = Math.max(sender.upToMillis, askedMillis - backlogMillis);
    }
  }

  boolean isReachable(long nowMillis) {
    return heardMillis > nowMillis - SILENT_MILLIS;
  }

  /** {@link #UNKNOWN} before the first comparison. */
  long upToMillis() {
    return senders.values().stream()
        .filter(sender -> !sender.isExcused)
        .mapToLong(sender -> sender.upToMillis)
        .min()
        .orElse(comparedMillis);
  }

  /** The comparison that should begin; null for none. */
  @Nullable Comparison due(long nowMillis) {
    if (!isReachable(nowMillis)) {
      return null;
    }
    Map<NodeId, Long> streams = new TreeMap<>();
    boolean hasGap = false;
    for (Map.Entry<NodeId, Sender> each : senders.entrySet()) {
      Sender sender = each.getValue();
      boolean isSilent = sender.heardMillis <= heardMillis - SILENT_MILLIS;
      if (isSilent
          ? heardMillis - reachedMillis < SILENT_MILLIS
          : sender.backlogMillis > DRAINED_MILLIS) {
        return null;
      }
      hasGap |=
          isSilent ? !sender.isExcused : !Objects.equals(sender.completeStream, sender.stream);
      if (!isSilent) {
        streams.put(each.getKey(), sender.stream);
      }
    }
    return hasGap ? new Comparison(nowMillis, streams) : null;
  }

  /** This node has everything that the members with a stream had when a comparison began. */
  void compared(Comparison comparison) {
    comparedMillis = comparison.beganMillis();
    senders.forEach(
        (member, sender) -> {
          sender.upToMillis = Math.max(sender.upToMillis, comparedMillis);
          sender.completeStream = comparison.streams().get(member);
          sender.isExcused = sender.completeStream == null;
        });
  }
}
