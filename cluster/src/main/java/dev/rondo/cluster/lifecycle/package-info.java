/**
 * The states of a member from its start to its stop. {@code MemberLifecycle} lists them, and what
 * changes them.
 *
 * <p>In this module it may use {@code forward}, {@code gossip}, {@code ring} and {@code
 * ringchange}.
 */
@NullMarked
package dev.rondo.cluster.lifecycle;

import org.jspecify.annotations.NullMarked;
