/**
 * Shows where the load is. {@link dev.rondo.server.admin.capacity.LoadMeter} counts operations and
 * bytes by slot and key from a sample of commands, and {@link
 * dev.rondo.server.admin.capacity.BigKeys} lists the largest values. {@link
 * dev.rondo.server.admin.capacity.Capacity} computes how many nodes the load needs.
 *
 * <p>Memory use is limited for any set of keys, and nothing is stored: the counts begin anew at
 * each start.
 *
 * <p>In this module it may use {@code config}.
 */
@NullMarked
package dev.rondo.server.admin.capacity;

import org.jspecify.annotations.NullMarked;
