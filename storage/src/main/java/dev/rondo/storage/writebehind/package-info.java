/**
 * Brings the table up to date with the log. {@link dev.rondo.storage.writebehind.TableWriter}
 * writes generations of changed rows, and {@link dev.rondo.storage.writebehind.LogReplay} restores
 * those that a crash has interrupted. Rows of flushed databases, and the space of deleted rows and
 * replaced bodies, are removed in the background.
 *
 * <p>In this module it may use {@code background}, {@code bodies}, {@code bytes}, {@code change},
 * {@code commit}, {@code compression}, {@code counts}, {@code entry}, {@code key}, {@code log},
 * {@code memory}, {@code pages}, {@code rows}, {@code store}, {@code table}, {@code threads},
 * {@code tree} and {@code version}.
 */
@NullMarked
package dev.rondo.storage.writebehind;

import org.jspecify.annotations.NullMarked;
