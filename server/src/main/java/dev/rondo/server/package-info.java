/**
 * A whole node, and its tools. {@code Main} starts the process. The packages form layers, and each
 * uses only those below it:
 *
 * <pre>
 *   tools, node      the command line; creates the parts below, and connects them
 *   admin            what serves operators, with the administrative commands
 *   edge, routing    connections of clients; runs commands on other nodes
 *   feature          what runs between commands: blocking, events, eviction, expiry
 *   command          declarations, checks and handlers of commands; scripts
 *   session          the state of connected clients
 *   acl, config      users and their permissions; settings
 *   redis, support   Redis's formats and languages; helpers that know no node
 * </pre>
 *
 * <p>A handler runs on a keyspace of {@link dev.rondo.cluster}. Each package's Javadoc ends with
 * the packages that it may use. {@code ArchitectureTest} enforces these lists and the layers.
 */
@NullMarked
package dev.rondo.server;

import org.jspecify.annotations.NullMarked;
