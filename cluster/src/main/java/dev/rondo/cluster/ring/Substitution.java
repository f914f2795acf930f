package dev.rondo.cluster.ring;

import dev.rondo.cluster.NodeId;
import java.util.Comparator;

/**
 * A new node has taken a lost node's place in the ring without a plan, because another region was
 * unreachable. It applies to every ring that still has the lost node, so the substitutions of both
 * sides of a partition survive. The new node counts only after a recovery.
 *
 * @param epoch of the first ring that had it
 */
public record Substitution(long epoch, NodeId lost, NodeId fresh) {
  /** How many a ring remembers: more than the regions make during one partition. */
  static final int MAX = 255;

  static final Comparator<Substitution> ORDER =
      Comparator.comparingLong(Substitution::epoch)
          .thenComparing(Substitution::lost)
          .thenComparing(Substitution::fresh);
}
