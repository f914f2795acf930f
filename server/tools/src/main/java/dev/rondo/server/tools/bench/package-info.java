/**
 * The load generator behind {@code rondo bench}. {@link dev.rondo.server.tools.bench.Bench} takes
 * requests from a {@code Workload}, and each {@code Client} sends its share where the {@code
 * Routes} say. {@code Versions} finds lost writes, and the {@code Timeline} adds up the results.
 * All of that runs on one thread, whose clock and network are injected. {@code CpuMeter} asks the
 * servers for their CPU time. {@code Training} sends the workloads for {@code rondo prepare}.
 *
 * <p>In this module it may use {@code client} and {@code reply}.
 */
@NullMarked
package dev.rondo.server.tools.bench;

import org.jspecify.annotations.NullMarked;
