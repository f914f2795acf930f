/**
 * Counters, latencies, the slow log, INFO, and the metrics endpoint for Prometheus.
 *
 * <p>Event loops write to {@link dev.rondo.server.admin.metrics.ServerStatistics}, {@link
 * dev.rondo.server.admin.metrics.CommandStatistics} and {@link
 * dev.rondo.server.admin.metrics.ErrorStatistics}, which take no locks. Readers take immutable
 * statistics: {@link dev.rondo.server.admin.metrics.InfoReport} writes {@link
 * dev.rondo.server.admin.metrics.NodeStats} as INFO, {@link
 * dev.rondo.server.admin.metrics.NodeMetrics} publishes them through Micrometer, and {@link
 * dev.rondo.server.admin.metrics.AdminServer} serves that over HTTP.
 *
 * <p>The package does not use commands, sessions or connections: those report to it.
 *
 * <p>In this module it may use {@code acl}, {@code capacity}, {@code config} and {@code tls}.
 */
@NullMarked
package dev.rondo.server.admin.metrics;

import org.jspecify.annotations.NullMarked;
