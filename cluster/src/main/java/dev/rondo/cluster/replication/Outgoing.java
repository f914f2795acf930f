package dev.rondo.cluster.replication;

import dev.rondo.cluster.NodeId;
import java.util.List;

/** The records of coordinated writes, on their way to other nodes. */
public interface Outgoing {
  RecordRun records();

  /** Receives one result for all records each time that they were sent. */
  void answered(NodeId node, Written result);

  /** One for each record, in their order, to receive results that differ. */
  List<? extends Outgoing> split();
}
