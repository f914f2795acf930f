/**
 * Transactions over any keys, as {@code cluster/TRANSACTIONS.md} states them.
 *
 * <ul>
 *   <li>The <i>executor</i> runs the work: a {@code ClusterTransaction} reads its {@code Inputs},
 *       and the {@code Committer} ends each attempt in its {@code CommitMode}.
 *   <li>The <i>leaseholders</i> of the keys answer it: {@code LeaseholderService} passes its
 *       requests to {@code KeyService}, {@code IntentService} and {@code TransactionTableService}.
 *   <li>The {@code Resolver} ends what an executor has left open.
 *   <li>{@code SavedTransactions} does the same for the rows of a backup.
 * </ul>
 *
 * <p>{@link dev.rondo.cluster.request.transaction.Transactions} connects them.
 *
 * <p>In this module it may use {@code clone}, {@code coordinator}, {@code forward}, {@code
 * keyspace}, {@code peer}, {@code quorum}, {@code read}, {@code replica}, {@code scratch}, {@code
 * transport} and {@code vectorclock}.
 */
@NullMarked
package dev.rondo.cluster.request.transaction;

import org.jspecify.annotations.NullMarked;
