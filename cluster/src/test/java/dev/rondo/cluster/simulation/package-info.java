/**
 * The ground of the deterministic simulator: one event queue in virtual time, processes and a
 * network. The package {@code dev.rondo.server.simulation} runs whole nodes on it.
 *
 * <pre>
 *   Search       fresh seeds of many scenarios; a Reduction shortens a failed run
 *   Seeds        the first seeds of one Scenario; says how to run a failing one again
 *     '-- Simulation     virtual time, the queue, the invariants, the trace's hash
 *           |-- Schedule       the variants, steps and faults of the run
 *           |-- SimNode        a process: starts, is paused, crashes, starts again; its clocks
 *           |     '-- SimScheduler   its timers
 *           '-- SimNetwork     delays, loses, doubles and cuts what nodes send
 * </pre>
 *
 * <p>One seed decides everything. Nothing may depend on the order of a hash set, on identity hash
 * codes or on real time: the hash over all events of two runs of one seed would differ.
 */
@NullMarked
package dev.rondo.cluster.simulation;

import org.jspecify.annotations.NullMarked;
