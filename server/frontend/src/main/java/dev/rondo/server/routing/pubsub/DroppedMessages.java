package dev.rondo.server.routing.pubsub;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.routing.peer.ForwardRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The channels of the messages that a {@link MessageStream} has given up. Not thread-safe. */
final class DroppedMessages {
  /** With longer names than these in all, a gap concerns all channels. */
  private static final int MAX_NAME_BYTES = 64 << 10;

  private final Set<String> channels = new TreeSet<>();
  private long nameBytes;
  private long lastNanos;

  void add(List<byte[]> names, long addedNanos) {
    names.forEach(name -> add(Bytes.text(name)));
    lastNanos = addedNanos;
  }

  private void add(String name) {
    if (nameBytes <= MAX_NAME_BYTES && channels.add(name)) {
      nameBytes += 1 + name.length();
    }
  }

  /** Adds the messages that were dropped after these. */
  DroppedMessages and(DroppedMessages later) {
    later.channels.forEach(this::add);
    lastNanos = later.lastNanos;
    return this;
  }

  ForwardRequest.Gap gap(long nowNanos) {
    return new ForwardRequest.Gap(
        MessageStream.millisBetween(lastNanos, nowNanos),
        nameBytes > MAX_NAME_BYTES ? List.of() : List.copyOf(channels));
  }
}
