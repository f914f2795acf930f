/**
 * Lets Java compile a restarted node's code before the node coordinates slots. {@code Rehearsal}
 * runs a load of sessions on scratch nodes in the same process.
 *
 * <p>In this module it may use {@code client}, {@code config} and {@code process}.
 */
@NullMarked
package dev.rondo.server.admin.warmup;

import org.jspecify.annotations.NullMarked;
