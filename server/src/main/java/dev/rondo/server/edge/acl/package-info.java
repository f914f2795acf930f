/**
 * Users and what they may do (Redis documentation, "ACL").
 *
 * <p>{@link dev.rondo.server.edge.acl.Users} holds the node's users. A {@link
 * dev.rondo.server.edge.acl.User} is an immutable value made of rules such as {@code +@read
 * ~cache:*}; {@link dev.rondo.server.edge.acl.UserEditor} applies rules to it. A client keeps the
 * {@link dev.rondo.server.edge.acl.Account} of its user, so that a change holds for the next
 * command. {@link dev.rondo.server.edge.acl.SharedUsers} keeps the users of a cluster's nodes the
 * same.
 *
 * <p>Commands are known here by their names and categories alone, which the command table gives;
 * {@code command.AccessControl} checks calls.
 *
 * <p>In this module it may use {@code metadata} and {@code syntax}.
 */
@NullMarked
package dev.rondo.server.edge.acl;

import org.jspecify.annotations.NullMarked;
