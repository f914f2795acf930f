/**
 * RENAME, RENAMENX, COPY and MOVE. A large collection is cloned in steps, without a lock.
 *
 * <p>On a single node, RENAME and MOVE give the tree of a large collection to the other key; a tree
 * of a disk format before 4 is copied once. COPY builds a new tree on the disk, while writes to its
 * keys wait. So none of them holds the collection in memory, or a lock for long. In a cluster all
 * three copy, because the elements need new dots.
 */
@NullMarked
package dev.rondo.server.command.copy;

import org.jspecify.annotations.NullMarked;
