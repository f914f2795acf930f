/**
 * The store of a node, {@link dev.rondo.storage.engine.DiskStore}, put together from the layers of
 * this module. It is given its clock, threads, log and table ({@code StoreResources}).
 *
 * <p><b>The life of a row.</b> A change takes its key's lock and finds the row ({@code rows}): in
 * memory, or else in the table, on a thread of the store. A new session's body is appended to the
 * body log ({@code bodies}), where it stays. The {@code RowChange} joins the open batch ({@code
 * commit}), and is applied to the row in memory ({@code memory}), where every reader finds it. When
 * an event loop commits, the bodies go to their file and the batch to the log, and the replies
 * leave.
 *
 * <p>The row stays in memory at least until its generation has ended and the table has it ({@code
 * writebehind}). Then the log's files up to there are deleted. A touch changes only the row's head,
 * in memory and in the table. When memory is short, bodies are evicted first, and the heads of
 * written rows later. Replaced bodies are garbage until {@code BodyCollector} deletes their file.
 * After a crash, the remaining log restores the changed rows.
 *
 * <p>When its time has passed, the sweeper purges the row ({@code expiry}). That is a change like
 * any other. Large collections are trees of {@code pages}, and {@code hints} are the writes that
 * other nodes miss.
 *
 * <p><b>Lock order:</b> the collector of bodies, the table writer's lock, the commit lock, key
 * locks in ascending order, the lock of a target's hints, the lock of the open batch, the locks of
 * the body log or the latches of the memory. No thread waits for a commit while it holds a key
 * lock.
 *
 * <p>In this module it may use {@code background}, {@code bodies}, {@code bytes}, {@code change},
 * {@code commit}, {@code compression}, {@code counts}, {@code entry}, {@code expiry}, {@code
 * files}, {@code hints}, {@code key}, {@code log}, {@code memory}, {@code pages}, {@code rows},
 * {@code store}, {@code table}, {@code threads}, {@code tree} and {@code writebehind}.
 */
@NullMarked
package dev.rondo.storage.engine;

import org.jspecify.annotations.NullMarked;
