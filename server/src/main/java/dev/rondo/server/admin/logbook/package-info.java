/**
 * What a cluster remembers about itself: the names of its nodes, the settings for all of them, and
 * what has happened. All of it is stored in the cluster metadata; see {@code server/METADATA.md}.
 *
 * <p>In this module it may use {@code acl}, {@code metadata}, {@code command}, {@code config},
 * {@code doctor}, {@code limits} and {@code process}.
 */
@NullMarked
package dev.rondo.server.admin.logbook;

import org.jspecify.annotations.NullMarked;
