/**
 * What a cluster remembers about itself: the names of its nodes, the settings for all of them, and
 * what has happened. The {@link dev.rondo.server.admin.logbook.Logbook} stores and merges that; see
 * {@code server/LOGBOOK.md}.
 *
 * <p>In this module it may use {@code catalog}, {@code config}, {@code doctor} and {@code json}.
 */
@NullMarked
package dev.rondo.server.admin.logbook;

import org.jspecify.annotations.NullMarked;
