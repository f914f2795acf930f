package dev.rondo.cluster.ring;

import dev.rondo.cluster.NodeId;
import java.util.List;

/**
 * A change of the ring that is in progress. Each phase has its own epoch, and begins when every
 * node of both rings is ready for it. So nodes are never more than one phase apart, and quorums of
 * neighbouring phases overlap:
 *
 * <ul>
 *   <li>In {@code PREPARE} and {@code MOVE} the old ring is read, in {@code SWITCH} the new one.
 *   <li>From {@code PREPARE} to {@code SWITCH} writes go to the replicas of both rings; from {@code
 *       MOVE} on a write needs enough replicas of each.
 * </ul>
 *
 * @param kind the purpose of the change
 * @param phase the present phase
 * @param other the ring that is not read: the new one, or in {@code SWITCH} the old one
 * @param gone lost nodes: they are not waited for, get no lease and coordinate no write
 */
public record Plan(Kind kind, Phase phase, Ring other, List<NodeId> gone) {
  public Plan {
    gone = List.copyOf(gone);
  }

  /** The purposes of a plan. */
  public enum Kind {
    /** New nodes get their share of the slots. */
    JOIN,
    /** A node gives its slots to the others, or they share those of forgotten nodes. */
    LEAVE,
    /** A new node replaces a lost one. */
    REPLACE,
    /** A node gets another weight. */
    REWEIGH,
    /** One node begins to coordinate all slots, or ends that; no data move. */
    REARRANGE
  }

  /** The phases of a plan. */
  public enum Phase {
    /** New replicas receive new writes, and delete old rows of their new slots. */
    PREPARE,
    /** New replicas fetch older rows. */
    MOVE,
    /** The new ring is read, and writes to moving slots wait. */
    SWITCH
  }
}
