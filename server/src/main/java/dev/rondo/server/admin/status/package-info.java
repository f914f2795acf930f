/**
 * What a running node reports about itself: its commands, load and clients, and its view of the
 * cluster. The doctor, the metrics, the health pages and the log show that.
 *
 * <p>In this module it may use {@code acl}, {@code capacity}, {@code command}, {@code config},
 * {@code doctor}, {@code json}, {@code logbook}, {@code metrics}, {@code routing} and {@code
 * session}.
 */
@NullMarked
package dev.rondo.server.admin.status;

import org.jspecify.annotations.NullMarked;
