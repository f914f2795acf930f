package dev.rondo.cluster.membership.gossip;

/** Is notified of changes of the cluster. */
@FunctionalInterface
public interface MembershipListener {
  /**
   * Something other than heartbeats has changed. Called in order, one call at a time, on any
   * thread, without locks. Fast changes are combined into one call. Must not block.
   *
   * @param before the {@code after} of the previous call
   */
  void changed(MembershipView before, MembershipView after);
}
