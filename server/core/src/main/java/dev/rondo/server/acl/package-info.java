/**
 * Users and what they may do (Redis documentation, "ACL").
 *
 * <p>{@link dev.rondo.server.acl.Users} holds the node's users. A {@link dev.rondo.server.acl.User}
 * is an immutable value made of rules such as {@code +@read ~cache:*}; {@link
 * dev.rondo.server.acl.UserEditor} applies rules to it. A client keeps the {@link
 * dev.rondo.server.acl.Account} of its user, so that a change holds for the next command. {@link
 * dev.rondo.server.acl.SharedUsers} keeps the users of a cluster's nodes the same.
 *
 * <p>Commands are known here by their names and categories alone, which the command table gives;
 * {@code command.access.AccessControl} checks calls.
 *
 * <p>In this module it may use {@code json}, {@code metadata} and {@code syntax}.
 */
@NullMarked
package dev.rondo.server.acl;

import org.jspecify.annotations.NullMarked;
