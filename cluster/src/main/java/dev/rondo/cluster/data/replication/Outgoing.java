package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.NodeId;
import java.util.List;

/** The records of coordinated writes that are being sent to other nodes. */
public interface Outgoing {
  RecordRun records();

  /** Receives a node's result for all records together, once for each time that they were sent. */
  void answered(NodeId node, ReplicaAck result);

  /** Splits this group into one for each record, in order, so that each can get its own result. */
  List<? extends Outgoing> split();
}
