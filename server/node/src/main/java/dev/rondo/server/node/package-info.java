/**
 * Creates the parts of a node from its settings and connects them. {@link
 * dev.rondo.server.node.RondoServer} is the place to begin; {@code OtherNodes} hides whether the
 * node is a member of a cluster.
 *
 * <p>Only {@code Main} uses this one.
 *
 * <p>In this module it may use {@code acl}, {@code audit}, {@code autopilot}, {@code backup},
 * {@code blocking}, {@code capacity}, {@code census}, {@code clustermetadata}, {@code command},
 * {@code commands}, {@code config}, {@code console}, {@code doctor}, {@code drain}, {@code
 * dumpfile}, {@code events}, {@code eviction}, {@code expiry}, {@code limits}, {@code lua}, {@code
 * metadata}, {@code metrics}, {@code net}, {@code process}, {@code rdb}, {@code routing}, {@code
 * sentinel}, {@code session}, {@code status} and {@code tls}.
 */
@NullMarked
package dev.rondo.server.node;

import org.jspecify.annotations.NullMarked;
