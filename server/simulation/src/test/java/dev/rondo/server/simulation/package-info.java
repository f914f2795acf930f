/**
 * Whole nodes in the deterministic simulator of {@code dev.rondo.cluster.simulation}. Clients send
 * commands, and the objects that run in service run them, from the dispatcher to the store. Only
 * time, randomness, threads, network and disk are simulated.
 *
 * <pre>
 *   SimCluster   nodes whose messages pass the real codec
 *     |-- SimMember      a Node and its disk
 *     |     |-- SimFrontEnd     dispatcher, handlers and routing; SimConnection leads to it
 *     |     |-- WatchedStore    the real DiskStore on SimThreads; shows changes to the History
 *     |     '-- SimDisk         its SimLog and SimTable: what survives the process, the machine
 *     |-- Fault          what can go wrong; these schedules choose from it:
 *     |     |-- Faults          a random storm
 *     |     |-- RandomFaults    rounds with the steps of operators, in a random Deployment
 *     |     '-- FaultSchedule   enumerated Steps, which a FaultInjector carries out
 *     |-- SimClient      sends commands, and records each as an Exchange, for these workloads:
 *     |     |-- Workload        commands on one key; the History checks replies and versions
 *     |     |-- Traffic         a CommandMix on several keys, checked against the Model
 *     |     |-- Diarists        writes in one region and reads in others, for the ReportedLags
 *     |     |-- Pipelines       commands on shared connections, for the OrderCheck
 *     |     '-- ScenarioRunner  enumerated ClientScripts, for a Transcript or MergedValue
 *     '-- CommitScene    stops a transaction between two of its steps
 * </pre>
 *
 * <p>Each task of a store's threads is one event, so races within the store, and crashes while it
 * writes its table, are left to the tests of {@code storage}. A {@code StoreProbe} lets a test look
 * at rows. For those that a node has committed it opens another store on a copy of the disk, so
 * these checks also cover the replay of the log.
 *
 * <p>Replicas of a key are equal once all hints are delivered, but for what only anti-entropy could
 * find: keys of writes that were in flight when the process that made them ended, hints that ended
 * with it before they were committed, and what a machine lost with its power. {@link
 * dev.rondo.server.simulation.History#isOnlyForRepair} knows those keys; nothing else is excused.
 */
@NullMarked
package dev.rondo.server.simulation;

import org.jspecify.annotations.NullMarked;
