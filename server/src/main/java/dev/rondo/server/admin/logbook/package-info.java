/**
 * What a cluster remembers about itself: the names of its nodes, the settings for all of them, and
 * what has happened. The {@link dev.rondo.server.admin.logbook.Logbook} stores and merges that; see
 * {@code server/LOGBOOK.md}.
 *
 * <p>In this module it may use {@code acl}, {@code catalog}, {@code command}, {@code config},
 * {@code doctor}, {@code json}, {@code limits} and {@code process}.
 */
@NullMarked
package dev.rondo.server.admin.logbook;

import org.jspecify.annotations.NullMarked;
