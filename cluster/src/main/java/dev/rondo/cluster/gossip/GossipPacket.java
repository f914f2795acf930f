package dev.rondo.cluster.gossip;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.NodeAddress;
import java.util.List;

/** The content of a {@link dev.rondo.cluster.transport.Message.Gossip}. */
sealed interface GossipPacket {

  /**
   * Lists the reports that the sender has.
   *
   * @param sender the address for the answer: the receiver may not know the sender yet
   * @param answer whether this answers another digest; then no third one follows
   * @param complete whether the sender knows no other members
   * @param epoch of the sender's shared state
   * @param tieBreak of the sender's shared state
   */
  record Digest(
      NodeAddress sender,
      boolean answer,
      boolean complete,
      long epoch,
      long tieBreak,
      List<Row> rows)
      implements GossipPacket {}

  /** The version of a member's report; {@link ReportVersion#NONE} requests any. */
  record Row(NodeId id, ReportVersion version) {}

  /** Reports that the receiver misses. */
  record Delta(List<Report> reports) implements GossipPacket {}

  /** The sender's shared state, newer than the receiver's. */
  record State(SharedState.Value value) implements GossipPacket {}
}
