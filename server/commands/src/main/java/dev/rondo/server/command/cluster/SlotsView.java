package dev.rondo.server.command.cluster;

/** What clients are shown of the slots. */
public enum SlotsView {
  /** CLUSTER SLOTS and SHARDS list masters and replicas. */
  ALL,
  /** CLUSTER NODES lists replicas, too, if the nodes have direct ports. */
  ALL_IN_NODES,
  /** No command lists replicas, because some clients allow a node only one role. */
  MASTERS;

  boolean listsReplicas() {
    return this == ALL || this == ALL_IN_NODES;
  }
}
