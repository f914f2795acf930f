/**
 * The libraries of functions that FUNCTION LOAD brings and FCALL calls.
 *
 * <p>A {@link dev.rondo.server.command.scripting.functions.Catalog} holds all libraries as one
 * immutable value. {@link dev.rondo.server.command.scripting.functions.Libraries} keeps the node's
 * catalog in the cluster metadata, which {@code server/METADATA.md} specifies.
 *
 * <p>The functions of a library are found when it is loaded, and stored with it, so listing and
 * merging need no interpreter.
 */
@NullMarked
package dev.rondo.server.command.scripting.functions;

import org.jspecify.annotations.NullMarked;
