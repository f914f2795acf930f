/**
 * The libraries of functions that FUNCTION LOAD brings and FCALL calls.
 *
 * <p>A {@link dev.rondo.server.feature.functions.Catalog} holds all libraries as one immutable
 * value. Catalogs of several nodes merge: the later change of each library wins, so all nodes end
 * with the same catalog. {@link dev.rondo.server.feature.functions.Libraries} holds the node's
 * catalog, stores it in a file, and sends it to other nodes through an {@link
 * dev.rondo.server.support.catalog.Exchange}. {@code server/FUNCTIONS.md} specifies the bytes of
 * both.
 *
 * <p>The functions of a library are found when it is loaded, and stored with it, so listing and
 * merging need no interpreter.
 *
 * <p>In this module it may use {@code catalog}, {@code command}, {@code lua} and {@code script}.
 */
@NullMarked
package dev.rondo.server.feature.functions;

import org.jspecify.annotations.NullMarked;
