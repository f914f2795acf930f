/**
 * Variable-length numbers and the hash function that the formats share.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.storage.bytes;

import org.jspecify.annotations.NullMarked;
