/**
 * Asynchronous steps without threads: completions and their combinations, loops, timers and state
 * machines. Every package of this module may use them.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.cluster.async;

import org.jspecify.annotations.NullMarked;
