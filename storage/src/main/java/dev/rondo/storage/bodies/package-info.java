/**
 * The body log, {@link dev.rondo.storage.bodies.BodyLog}: files to which the bodies of sessions are
 * appended, and in which they stay. The commit log and the table get only heads, so a session is
 * written once. This is the value log of WiscKey (Lu et al., 2016). The format is specified in
 * {@code storage/FORMAT.md}, "Body log".
 *
 * <p>In this module it may use {@code bytes}, {@code compression}, {@code entry}, {@code files},
 * {@code key} and {@code log}.
 */
@NullMarked
package dev.rondo.storage.bodies;

import org.jspecify.annotations.NullMarked;
