/**
 * Applies the rules of users to commands.
 *
 * <p>{@link dev.rondo.server.command.access.AccessControl} checks a call and logs a refusal. {@link
 * dev.rondo.server.command.access.LostAccess} disconnects the clients that have lost a permission
 * which they are using. The users and rules themselves are in {@code acl}.
 */
@NullMarked
package dev.rondo.server.command.access;

import org.jspecify.annotations.NullMarked;
