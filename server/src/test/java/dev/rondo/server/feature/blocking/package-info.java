/** Tests of blocked clients, with timers and attempts under the test's control. */
@NullMarked
package dev.rondo.server.feature.blocking;

import org.jspecify.annotations.NullMarked;
