/**
 * Commands about connections: HELLO, AUTH, SELECT, CLIENT and others.
 *
 * <p>They read and change {@link dev.rondo.server.session.Session}s and do not use the keyspace. A
 * session is changed only on its own event loop, where its commands run. The sessions of other
 * clients are only read, or closed.
 */
@NullMarked
package dev.rondo.server.command.connection;

import org.jspecify.annotations.NullMarked;
