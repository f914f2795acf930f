/**
 * What the formats share: a cursor over bytes, variable-length numbers and hash functions.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.storage.bytes;

import org.jspecify.annotations.NullMarked;
