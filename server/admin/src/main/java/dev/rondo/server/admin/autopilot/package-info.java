/**
 * What nodes with names do without an operator: they replace a lost node, stop only when the doctor
 * allows it, and keep the ring as large as their StatefulSet in Kubernetes.
 *
 * <p>Each class decides from the doctor's view, one step for each call. None has a thread, and only
 * {@code StopRequest.await} reads a clock.
 *
 * <p>In this module it may use {@code doctor} and {@code tls}.
 */
@NullMarked
package dev.rondo.server.admin.autopilot;

import org.jspecify.annotations.NullMarked;
