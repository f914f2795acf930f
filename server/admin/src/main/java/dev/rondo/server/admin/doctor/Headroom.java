package dev.rondo.server.admin.doctor;

import static dev.rondo.server.admin.doctor.Words.bytes;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.server.admin.doctor.Layout.Node;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Estimates whether the nodes have room for the slots that another ring would give them. Slots that
 * a node loses make no room, because it keeps their data until the plan has ended.
 *
 * @param percent of each limit that may be filled
 * @param needsAnswers whether a node that would get slots must have answered
 */
public record Headroom(Survey survey, int percent, boolean needsAnswers) implements RingAdmin.Veto {
  @Override
  public Optional<String> against(Ring present, Ring target) {
    List<String> shortages = new ArrayList<>();
    for (Node node : survey.layout().nodes()) {
      int[] gained =
          IntStream.range(0, Slots.COUNT)
              .filter(slot ->
                  target.preferenceList(slot).contains(node.id())
                      && !present.preferenceList(slot).contains(node.id()))
              .toArray();
      Facts facts = survey.facts().get(node.id());
      if (gained.length > 0 && facts != null) {
        shortage(facts, size -> estimate(present, gained, size))
            .ifPresent(text -> shortages.add(node.label() + " " + text));
      } else if (gained.length > 0 && needsAnswers && node.canBeAsked()) {
        return Optional.of(node.label() + " does not answer, so its free space is unknown");
      }
    }
    return shortages.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "not enough room: %s. move-fill-limit allows %d%%; add a node or raise the limits"
                .formatted(Words.list(shortages), percent));
  }

  /** The size of a node's data by one measure. */
  private interface Size {
    long of(Facts facts);
  }

  private Optional<String> shortage(Facts facts, ToLongFunction<Size> growth) {
    for (Facts.Limit limit : facts.limits()) {
      long more =
          limit.maxBytes() == 0
              ? 0
              : growth.applyAsLong(other -> storedBytes(other, limit.setting()));
      if (overflows(limit.storedBytes(), more, limit.maxBytes())) {
        return Optional.of(describe(limit.storedBytes(), more, limit.setting(), limit.maxBytes()));
      }
    }
    Facts.Disk disk = facts.disk();
    long space = disk.dataBytes() + Math.max(0, disk.freeBytes() - disk.reservedBytes());
    // recent writes are not in the data files yet
    long more =
        growth.applyAsLong(other -> Math.max(other.disk().dataBytes(), bytesOn(disk, other)));
    return overflows(disk.dataBytes(), more, space)
        ? Optional.of(describe(disk.dataBytes(), more, "usable disk", space))
        : Optional.empty();
  }

  /** The size that the keys and values of a node would have on the disk of another. */
  private static long bytesOn(Facts.Disk receiver, Facts source) {
    Long saved = receiver.savedBytes() == null ? null : source.disk().savedBytes();
    return source.memory().storedBytes() - Objects.requireNonNullElse(saved, 0L);
  }

  private boolean overflows(long used, long more, long max) {
    return more > 0 && used + more > max / 100.0 * percent;
  }

  private static String describe(long used, long more, String limit, long max) {
    return "would grow from %s to %s (%s: %s)"
        .formatted(bytes(used), bytes(used + more), limit, bytes(max));
  }

  /**
   * No node knows the size of a slot, so each counts as the average slot of its fullest replica.
   */
  private long estimate(Ring ring, int[] slots, Size size) {
    Map<NodeId, Double> average = new HashMap<>();
    survey
        .facts()
        .forEach((node, facts) -> average.put(node, (double) size.of(facts) / ring.slotsOf(node)));
    return Math.round(
        Arrays.stream(slots)
            .mapToDouble(slot ->
                ring.preferenceList(slot).stream()
                    .mapToDouble(node -> average.getOrDefault(node, 0.0))
                    .max()
                    .orElse(0))
            .sum());
  }

  private static long storedBytes(Facts facts, String setting) {
    return facts.limits().stream()
        .filter(limit -> limit.setting().equals(setting))
        .mapToLong(Facts.Limit::storedBytes)
        .sum();
  }
}
