/**
 * {@code rondo import} and {@code rondo export}: copy all keys of one server that speaks Redis's
 * protocol to another, while clients write to the first.
 *
 * <p>There is one way to copy a key, whatever has happened to it: DUMP reads its present value, and
 * RESTORE writes it ({@link dev.rondo.server.tools.migration.KeyWriter}). A replication stream, or
 * keyspace events, only report which keys have changed ({@link
 * dev.rondo.server.tools.migration.DirtyKeys}). So nothing is applied twice, and every interruption
 * is repaired by copying again. A {@link dev.rondo.server.tools.migration.Verifier} compares the
 * result over connections of its own, and a {@link dev.rondo.server.tools.migration.RoleWatch}
 * checks that the source is still the server that applications use.
 *
 * <p>{@link dev.rondo.server.tools.migration.Migration} is the entry; it runs a {@link
 * dev.rondo.server.tools.migration.LiveMigration} for each server that has keys, or a {@link
 * dev.rondo.server.tools.migration.FileMigration} for a dump file.
 *
 * <p>The replication stream serves only as a list of changed keys. A value may be copied any number
 * of times, and in any order, so an interruption cannot apply an INCR twice. Transactions, scripts,
 * RENAME and expiries need no rules of their own. The snapshot that replicas get is skipped: if it
 * were written to the target as it comes, Redis would have to keep all changes in memory meanwhile,
 * and would disconnect a slow replica. The cost: each key takes the time of a DUMP in the old
 * server, and a large one is copied whole after a change. {@link
 * dev.rondo.server.tools.migration.BusyKeys} limits how often.
 *
 * <p>In this module it may use {@code bulk}, {@code client}, {@code rdb}, {@code reply} and {@code
 * syntax}.
 */
@NullMarked
package dev.rondo.server.tools.migration;

import org.jspecify.annotations.NullMarked;
