package dev.rondo.cluster.placement.share;

import dev.rondo.cluster.membership.gossip.LeaseShare;

/**
 * The settings of a node's lease share.
 *
 * @param warmUpMillis the shortest time in which a share grows from nothing to full; with 0, a node
 *     that starts or stops moves all its leases at once
 * @param slowMillis the lowest delay at which a node sheds leases; 0 for never
 */
public record ShareSettings(int warmUpMillis, int slowMillis) {
  public static final ShareSettings DEFAULT = new ShareSettings(4000, 50);

  /** The share with which a node starts. */
  public LeaseShare firstShare() {
    return warmUpMillis == 0 ? LeaseShare.FULL : new LeaseShare(LeaseShare.Phase.WARMING_UP, 0);
  }
}
