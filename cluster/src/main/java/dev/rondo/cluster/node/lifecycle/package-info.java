/**
 * The states of a member from its start to its stop. {@code MemberLifecycle} lists them, and what
 * changes them. {@code RingMember} applies them, and follows the ring.
 */
@NullMarked
package dev.rondo.cluster.node.lifecycle;

import org.jspecify.annotations.NullMarked;
