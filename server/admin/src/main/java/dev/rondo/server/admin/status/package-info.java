/**
 * What a running node reports about itself: its commands, load and clients, and its view of the
 * cluster. The doctor, the metrics, the health endpoints and the log show that.
 *
 * <p>In this module it may use {@code acl}, {@code backup}, {@code capacity}, {@code census},
 * {@code clustermetadata}, {@code command}, {@code config}, {@code doctor}, {@code eviction},
 * {@code json}, {@code limits}, {@code metrics}, {@code routing}, {@code session} and {@code tls}.
 */
@NullMarked
package dev.rondo.server.admin.status;

import org.jspecify.annotations.NullMarked;
