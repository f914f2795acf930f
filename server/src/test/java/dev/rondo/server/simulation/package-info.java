/**
 * Whole nodes in the deterministic simulator of {@code dev.rondo.cluster.simulation}. Clients send
 * commands, and the objects that run in service run them, from the dispatcher to the replica. Only
 * time, randomness, network and disk are simulated.
 *
 * <pre>
 *   SimCluster   nodes whose messages pass the real codec
 *     |-- SimMember      a Node and its disk
 *     |     |-- SimFrontEnd     dispatcher, handlers and routing; SimConnection leads to it
 *     |     '-- SimStore -> SimDisk   what was applied; what survives the process, the machine
 *     |-- Faults         harms nodes, clocks and network
 *     |-- SimClient      sends commands on one key; History records and checks them
 *     '-- Traffic     sends, records and checks commands on several keys, against the Model
 * </pre>
 *
 * <p>Replicas of a key are equal once all hints are delivered, but for what only anti-entropy could
 * find: keys of writes that were under way when the process that made them ended, hints that ended
 * with it before they were committed, and what a machine lost with its power. {@link
 * dev.rondo.server.simulation.History#isOnlyForRepair} knows those keys; nothing else is excused.
 */
@NullMarked
package dev.rondo.server.simulation;

import org.jspecify.annotations.NullMarked;
