/**
 * An immutable B+ tree from byte keys to byte values, for collections that are too large for one
 * row. Its pages are rows of their own. A change creates new pages from the leaf to the root and
 * shares all others with the old tree. So it costs O(log n), and readers of the old tree are not
 * disturbed.
 *
 * <p>Each reference to a page has the number of elements below it, so elements are found by key and
 * by position. Pages are read when they are needed, through a {@link
 * dev.rondo.storage.tree.PageSource}. The package does not interpret keys and values, and does not
 * use RocksDB.
 *
 * <p>In this module it may use {@code bytes}.
 */
@NullMarked
package dev.rondo.storage.tree;

import org.jspecify.annotations.NullMarked;
