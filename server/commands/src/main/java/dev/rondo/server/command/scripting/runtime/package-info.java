/**
 * Runs scripts, and transactions that contain scripts, on threads of their own and without locks.
 *
 * <p>A script works like a client that watches its keys, computes, and sends EXEC. {@link
 * dev.rondo.server.command.scripting.runtime.ScriptTransactions} reads the keys at one moment, lets
 * the script change a {@link dev.rondo.cluster.request.scratch.ScratchView} of them, and applies
 * the changes in one transaction if no other client has changed the keys. Otherwise the script runs
 * again, and other writes to its keys wait. Scripts that wait with the same first key share one
 * commit, in a {@link dev.rondo.cluster.request.scratch.GroupCommit}. {@link
 * dev.rondo.server.command.scripting.runtime.ScriptThreads} has the threads. A {@link
 * dev.rondo.server.command.scripting.runtime.ScriptCache} keeps scripts by their SHA-1.
 *
 * <p>The package uses the keyspace and the interpreter, but not the commands that scripts call.
 */
@NullMarked
package dev.rondo.server.command.scripting.runtime;

import org.jspecify.annotations.NullMarked;
