/**
 * What a cluster remembers about itself: the names of its nodes, the settings for all of them, and
 * what has happened. All of it is stored in the cluster metadata; see {@code server/METADATA.md}.
 *
 * <p>{@code SharedSettings} applies the settings of CONFIG SHARE, also on a single node. {@code
 * ClusterWideSettings} covers the three settings that a plain CONFIG SET changes on all members.
 *
 * <p>In this module it may use {@code acl}, {@code audit}, {@code commands}, {@code config}, {@code
 * doctor}, {@code limits} and {@code metadata}.
 */
@NullMarked
package dev.rondo.server.admin.clustermetadata;

import org.jspecify.annotations.NullMarked;
