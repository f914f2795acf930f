/**
 * The sizing model of {@code rondo plan}. {@code SizePlan} computes the nodes that a load needs
 * from measured {@code Costs}.
 *
 * <p>In this module it may use {@code config}.
 */
@NullMarked
package dev.rondo.server.tools.sizing;

import org.jspecify.annotations.NullMarked;
