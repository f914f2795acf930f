/**
 * Commands on sets (Redis command group "set").
 *
 * <p>{@link dev.rondo.server.command.sets.SetCommands} declares them. The handlers are in one class
 * for members of a set, one for random members, and one for operations over several sets, whose
 * algorithms are in {@link dev.rondo.server.command.sets.SetAlgebra}. A member is an element
 * without a value. Replies list members in byte order.
 */
@NullMarked
package dev.rondo.server.command.sets;

import org.jspecify.annotations.NullMarked;
