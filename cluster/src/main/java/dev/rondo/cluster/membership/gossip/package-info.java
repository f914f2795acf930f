/**
 * The members of the cluster and which of them can be reached: gossip of reports, an adaptive
 * failure detector, and the status "down", which needs two witnesses. {@code cluster/GOSSIP.md}
 * specifies the bytes.
 *
 * <p>Every member writes one {@link dev.rondo.cluster.membership.gossip.Report} of its own: its
 * {@link dev.rondo.cluster.membership.gossip.Member} record and the members it suspects. Reports
 * are ordered by (incarnation, heartbeat), and a newer one replaces an older one. So reports may
 * arrive repeatedly, in any order, and through any member.
 *
 * <pre>
 *   timer, packets, broken connections
 *        |
 *   Membership   one lock; sends, calls listeners and the shared state outside of it
 *        |
 *   Gossiper     the protocol, without locks: (event, now) -> packets to send, new view
 *     |-- MemberTable      the newest report of each member; merge rules; forgotten members
 *     |-- ReportExchange   digest -> the reports that each side misses, within the packet budget
 *     |-- PeerChoice       the members to gossip with in this round; seeds
 *     |-- FailureDetector  one PhiAccrual for each member -> this node's suspicions
 *     '-- MemberStatuses   all reports and suspicions -> live, suspect or down -> MembershipView
 * </pre>
 *
 * <p>The package has no thread, clock, socket or randomness of its own. It uses {@code
 * dev.rondo.cluster} and its {@code transport}. It only observes: other packages move data.
 *
 * <p>In this module it may use {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.membership.gossip;

import org.jspecify.annotations.NullMarked;
