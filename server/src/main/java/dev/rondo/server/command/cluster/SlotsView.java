package dev.rondo.server.command.cluster;

/** What clients are shown of the slots. */
public enum SlotsView {
  /** CLUSTER SLOTS lists masters and replicas. */
  ALL,
  /** CLUSTER SLOTS lists no replicas, because some clients allow a node only one role. */
  MASTERS,
  /** CLUSTER SLOTS and NODES are refused, because clients detect a cluster by them. */
  NONE
}
