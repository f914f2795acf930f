/**
 * What a cluster remembers about itself: the names of its nodes, the settings for all of them, and
 * what has happened. The {@link dev.rondo.server.logbook.Logbook} stores and merges that; see
 * {@code server/LOGBOOK.md}.
 *
 * <p>In this module it may use {@code config}, {@code health}, {@code json} and {@code shared}.
 */
@NullMarked
package dev.rondo.server.logbook;

import org.jspecify.annotations.NullMarked;
