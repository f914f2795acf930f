/**
 * The states of a member from its start to its stop. {@code MemberLifecycle} lists them, and what
 * changes them. {@code RingMember} applies them, and follows the ring.
 *
 * <p>In this module it may use {@code antientropy}, {@code forward}, {@code gossip}, {@code
 * hintedhandoff}, {@code lease}, {@code movement}, {@code recovery}, {@code region}, {@code ring},
 * {@code ringchange} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.membership.lifecycle;

import org.jspecify.annotations.NullMarked;
