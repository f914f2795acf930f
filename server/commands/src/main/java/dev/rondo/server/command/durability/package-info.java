/**
 * WAIT and WAITAOF: they wait until a client's last write is on more replicas, or forced to the
 * disk.
 */
@NullMarked
package dev.rondo.server.command.durability;

import org.jspecify.annotations.NullMarked;
