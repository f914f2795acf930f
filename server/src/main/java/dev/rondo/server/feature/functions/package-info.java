/**
 * The libraries of functions that FUNCTION LOAD brings and FCALL calls.
 *
 * <p>A {@link dev.rondo.server.feature.functions.Catalog} holds all libraries as one immutable
 * value. {@link dev.rondo.server.feature.functions.Libraries} keeps the node's catalog in the
 * cluster metadata, which {@code server/METADATA.md} specifies.
 *
 * <p>The functions of a library are found when it is loaded, and stored with it, so listing and
 * merging need no interpreter.
 *
 * <p>In this module it may use {@code metadata}, {@code command}, {@code lua} and {@code script}.
 */
@NullMarked
package dev.rondo.server.feature.functions;

import org.jspecify.annotations.NullMarked;
