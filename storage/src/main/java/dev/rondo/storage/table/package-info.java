/**
 * The table: all rows on the disk, in the order of their keys. {@link
 * dev.rondo.storage.table.Table} is the interface, and the classes named {@code Rocks...} implement
 * it. No other package may use RocksDB.
 *
 * <p>The other classes read and write what {@code storage/FORMAT.md} specifies, and keep track of
 * rows that cannot be read.
 *
 * <p>In this module it may use {@code bodies}, {@code bytes}, {@code change}, {@code compression},
 * {@code counts}, {@code entry}, {@code files}, {@code key}, {@code store} and {@code tree}.
 */
@NullMarked
package dev.rondo.storage.table;

import org.jspecify.annotations.NullMarked;
