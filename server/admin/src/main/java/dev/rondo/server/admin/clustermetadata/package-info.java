/**
 * What a cluster remembers about itself: the names of its nodes, the settings for all of them, and
 * what has happened. All of it is stored in the cluster metadata; see {@code server/METADATA.md}.
 *
 * <p>{@code SharedSettings} applies the settings of CONFIG SHARE, also on a single node, and those
 * of a member's CONFIG SET. {@code ClusterWideSettings} covers the two settings that the users and
 * the ring carry.
 *
 * <p>In this module it may use {@code acl}, {@code audit}, {@code commands}, {@code config}, {@code
 * doctor}, {@code limits} and {@code metadata}.
 */
@NullMarked
package dev.rondo.server.admin.clustermetadata;

import org.jspecify.annotations.NullMarked;
