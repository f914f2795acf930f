/**
 * A whole node, and its tools. {@code Main} starts the process. The packages form layers in the
 * modules of {@code server}, and each uses only those below it: see docs/internals/ARCHITECTURE.md.
 *
 * <p>A handler runs on a keyspace of {@link dev.rondo.cluster}. Each package's Javadoc ends with
 * the packages that it may use. {@code ArchitectureTest} enforces these lists and the layers.
 */
@NullMarked
package dev.rondo.server;

import org.jspecify.annotations.NullMarked;
