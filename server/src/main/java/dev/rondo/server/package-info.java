/**
 * A whole node, and its tools. {@code Main} starts the process.
 *
 * <pre>
 *   tools                          the command line, import and export
 *   node                           creates the parts below, and connects them
 *   edge -> command -> routing     the way of a request: connection, checks and handler, other nodes
 *   feature, admin, config         what serves several commands; what serves operators; settings
 *   redis, support                 Redis's formats and languages; helpers that know no node
 * </pre>
 *
 * <p>A handler runs on a keyspace of {@link dev.rondo.cluster}. Each package's page ends with the
 * packages that it may use. {@code ArchitectureTest} enforces these lists and the layers.
 */
@NullMarked
package dev.rondo.server;

import org.jspecify.annotations.NullMarked;
