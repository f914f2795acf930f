/**
 * Writes files that survive a power failure, for everything that RocksDB does not store, and gives
 * native libraries a private directory.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.storage.files;

import org.jspecify.annotations.NullMarked;
