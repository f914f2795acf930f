/**
 * Creates the parts of a node from its settings and connects them. {@link
 * dev.rondo.server.node.RondoServer} is the place to begin; {@code OtherNodes} hides whether the
 * node is a member of a cluster.
 *
 * <p>May use all packages except {@code cli}. Only {@code Main} uses this one.
 */
@NullMarked
package dev.rondo.server.node;

import org.jspecify.annotations.NullMarked;
