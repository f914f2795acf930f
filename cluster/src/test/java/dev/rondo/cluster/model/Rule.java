package dev.rondo.cluster.model;

/** The conditions of {@code cluster/WRITES.md} that {@link ProtocolModel} can run without. */
enum Rule {
  /** 1. Without it, the elements of a lower ballot are merged into a row. */
  ONE_NAME,
  /** 2. */
  PROMISE,
  /** 2. */
  FALLBACK_NODES_DO_NOT_COUNT,
  /** 3. */
  RESTART_KEEPS_PROMISE,
  /** 4. */
  READ_FIRST,
  /** 4. */
  READ_ONLY_GRANTERS,
  /** 5. Without it, the leaseholder shows any version that a majority has. */
  WRITE_BACK,
  /** 5. */
  SHOW_ONLY_CONFIRMED,
  /** 5. */
  WRITE_BACK_EXPIRED,
  /** 12. Without it, a majority of equal copies makes a slot clean. */
  CLEAN_NEEDS_ALL_REPLICAS,
  /** 12. Without it, a hint of the key may outlive the copy of its writer. */
  CLEAN_NEEDS_NO_HINTS,
  /** 12. Without it, the hints of a node that has just left the ring do not count. */
  CLEAN_ASKS_DECOMMISSIONED_NODES,
  /** 7. Without it, a delta fits any row that covers its base. */
  DELTA_NEEDS_ITS_BALLOT,
  /** 8. */
  READERS_CHECK_TERM,
  /** 8. */
  READERS_NEED_LIVE_VERSION,
  /** 8. */
  NO_TERM_WHILE_MOVING,
  /** 8. Without it, a majority of each ring is enough. */
  ALL_REPLICAS_IN_SWITCH,
  /** 9. */
  WRITES_WAIT_FOR_LEASE,
  /** 11. */
  RECOVERY,
  /** 11: it begins when no message of the node's former run can still arrive. */
  RECOVERY_OUTLASTS_MESSAGES,
  /** Of {@code cluster/RING.md}: while a slot moves, a write needs a majority of each ring. */
  WRITES_NEED_BOTH_RINGS,
  /**
   * Of {@code cluster/REGIONS.md}, as are the next. Without it, a ballot replaces the whole row.
   */
  SCOPE_HAS_ITS_OWN_ACTOR,
  /** Without it, EACH_QUORUM needs any majority of the region's replicas. */
  EACH_QUORUM_IS_IMPORTED,
  /** Without it, the leaseholder confirms an import alone. */
  IMPORT_NEEDS_A_MAJORITY,
  /** Without it, a replica confirms the import of a former leaseholder. */
  IMPORT_NEEDS_THE_LEASE,
  /** Without it, a node counts in the cluster although it lacks one replica of another region. */
  RECOVERY_MERGES_ALL_REGIONS
}
