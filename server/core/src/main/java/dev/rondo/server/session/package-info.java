/**
 * The state of connected clients: one {@link dev.rondo.server.session.Session} each, the list of
 * all ({@link dev.rondo.server.session.Sessions}), and what concerns several clients
 * (subscriptions, MONITOR, CLIENT PAUSE).
 *
 * <p>A session has a part for each feature with state of its own: {@code Access} (the user), {@code
 * ClientActivity} (times and counters), {@code Multi} (MULTI and WATCH), {@code Caching} (CLIENT
 * TRACKING), {@code ChosenLevels} (consistency) and {@code OwnSubscriptions}.
 *
 * <p>Only a session's event loop changes it. Fields that other threads read, for CLIENT LIST and
 * CLIENT KILL, are volatile. A session uses its socket through {@link
 * dev.rondo.server.session.ClientConnection}, without Netty.
 *
 * <p>In this module it may use {@code acl}, {@code config} and {@code syntax}.
 */
@NullMarked
package dev.rondo.server.session;

import org.jspecify.annotations.NullMarked;
