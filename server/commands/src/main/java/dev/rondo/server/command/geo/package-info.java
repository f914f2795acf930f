/**
 * Commands on positions (Redis command group "geo"). The positions are a sorted set whose scores
 * are geohashes.
 *
 * <p>{@link dev.rondo.server.command.geo.GeoCommands} declares the commands. {@link
 * dev.rondo.server.command.geo.Geohash} converts between positions and scores, and {@link
 * dev.rondo.server.command.geo.GeoSearch} finds the positions in an area by reading a few ranges of
 * scores. The numbers are equal to Redis's, because clients compare and store them.
 */
@NullMarked
package dev.rondo.server.command.geo;

import org.jspecify.annotations.NullMarked;
