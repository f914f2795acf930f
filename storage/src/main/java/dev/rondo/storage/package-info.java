/**
 * One node's data. This package has only what all others of the module share: the {@link
 * dev.rondo.storage.Completion} of an operation, and its failure.
 *
 * <p>{@code key}, {@code version}, {@code entry} and {@code stream} define the data. {@code store}
 * is the interface that other modules use. {@code engine} implements it with the remaining
 * packages, and its Javadoc describes the life of a row. No package of this module uses the Redis
 * protocol, the network or other nodes.
 */
@NullMarked
package dev.rondo.storage;

import org.jspecify.annotations.NullMarked;
