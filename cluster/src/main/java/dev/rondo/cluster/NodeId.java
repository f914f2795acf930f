package dev.rondo.cluster;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A node's id, under which its writes are counted in vector clocks. It belongs to the data
 * directory: a node that lost its disk gets another id.
 *
 * @param actor never 0
 */
public record NodeId(long actor) implements Comparable<NodeId> {
  public NodeId {
    if (actor == 0) {
      throw new IllegalArgumentException("a node's id is not 0");
    }
  }

  @Override
  public int compareTo(NodeId other) {
    return Long.compareUnsigned(actor, other.actor);
  }

  // Written out: the generated methods are slow until the optimizing compiler has seen them.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeId id && id.actor == actor;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(actor);
  }

  /** Sixteen hexadecimal digits. */
  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(actor);
  }
}
