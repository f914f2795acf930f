package dev.rondo.server.routing.peer;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.redis.syntax.GlobPattern;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.server.session.Subscriptions;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The channels and patterns that have subscribers on one node. Immutable. */
public final class ChannelFilter {
  /** Stands for subscriptions that are unknown, or too many to list. */
  public static final ChannelFilter EVERYTHING = new ChannelFilter(List.of(), List.of("*"));

  static final int MAX_CHANNELS = 1024;

  /** Limits the patterns, because a sender matches each message against those of every node. */
  static final int MAX_PATTERNS = 64;

  static final int MAX_NAME_BYTES = 256;

  private final Set<String> channels;
  private final Map<String, GlobPattern> patterns = new TreeMap<>();

  /**
   * @param channels includes shard channels
   */
  public ChannelFilter(Collection<String> channels, Collection<String> patterns) {
    this.channels = new LinkedHashSet<>(channels);
    patterns.forEach(name -> this.patterns.put(name, GlobPattern.compile(Bytes.of(name))));
  }

  /** A filter that covers all subscriptions that exist throughout this call. */
  public static ChannelFilter of(Subscriptions all) {
    List<String> channels =
        Stream.concat(
                all.names(SubscriptionKind.CHANNEL), all.names(SubscriptionKind.SHARD_CHANNEL))
            .limit(MAX_CHANNELS + 1L)
            .toList();
    List<String> patterns = all.names(SubscriptionKind.PATTERN).limit(MAX_PATTERNS + 1L).toList();
    return fits(channels, MAX_CHANNELS) && fits(patterns, MAX_PATTERNS)
        ? new ChannelFilter(channels, patterns)
        : EVERYTHING;
  }

  private static boolean fits(List<String> names, int maxNames) {
    return names.size() <= maxNames
        && names.stream().allMatch(name -> name.length() <= MAX_NAME_BYTES);
  }

  List<String> channels() {
    return List.copyOf(channels);
  }

  List<String> patterns() {
    return List.copyOf(patterns.keySet());
  }

  /** Whether a message on a channel may have a subscriber. */
  public boolean passes(byte[] channel) {
    if (passesEverything()
        || (channel.length <= MAX_NAME_BYTES && channels.contains(Bytes.text(channel)))) {
      return true;
    }
    for (GlobPattern pattern : patterns.values()) {
      if (pattern.matches(channel)) {
        return true;
      }
    }
    return false;
  }

  public boolean passesAny(List<byte[]> names) {
    for (byte[] name : names) {
      if (passes(name)) {
        return true;
      }
    }
    return false;
  }

  /** Whether all messages of a subscription pass. */
  public boolean covers(SubscriptionKind kind, String name) {
    return kind == SubscriptionKind.PATTERN
        ? passesEverything() || patterns.containsKey(name)
        : passes(Bytes.of(name));
  }

  private boolean passesEverything() {
    return patterns.containsKey("*");
  }
}
