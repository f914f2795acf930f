/**
 * Rondo's own commands for consistency: {@code AT} sets the level of one request and {@code
 * CONSISTENCY} that of a connection; {@code SIBLINGS} shows the values that concurrent writes left,
 * and {@code RESOLVE} replaces them. (READONLY and READWRITE are in {@code command.cluster}.)
 */
@NullMarked
package dev.rondo.server.command.consistency;

import org.jspecify.annotations.NullMarked;
