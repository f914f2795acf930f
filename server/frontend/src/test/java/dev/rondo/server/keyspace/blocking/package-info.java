/** Tests of blocked clients, with timers and attempts under the test's control. */
@NullMarked
package dev.rondo.server.keyspace.blocking;

import org.jspecify.annotations.NullMarked;
