package dev.rondo.server.metadata;

import dev.rondo.storage.version.HybridInstant;
import org.jspecify.annotations.Nullable;

/**
 * The latest change of a key.
 *
 * @param time hybrid time; negated for an {@linkplain Metadata#initialize initial value}
 * @param node the node that made it
 * @param text null if the key was removed
 * @param user null unless a client's command is recorded
 */
public record Item(long time, long node, @Nullable String text, @Nullable String user) {
  public static Item of(Stamp stamp, @Nullable String text) {
    return new Item(stamp.time(), stamp.node(), text, null);
  }

  public Stamp stamp() {
    return new Stamp(time, node);
  }

  public long millis() {
    return HybridInstant.of(time).millisWithLead();
  }
}
