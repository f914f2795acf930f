/**
 * Removes the rows whose time has passed: {@link dev.rondo.storage.expiry.ExpirySweeper}.
 *
 * <p>In this module it may use {@code background}, {@code change}, {@code commit}, {@code entry},
 * {@code key}, {@code memory}, {@code pages}, {@code rows}, {@code store} and {@code table}.
 */
@NullMarked
package dev.rondo.storage.expiry;

import org.jspecify.annotations.NullMarked;
