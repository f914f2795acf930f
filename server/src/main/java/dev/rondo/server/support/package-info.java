/**
 * Helpers that know neither commands nor clients: {@code json}, the {@code catalog} that nodes
 * exchange, and the resources of the {@code process}.
 */
@NullMarked
package dev.rondo.server.support;

import org.jspecify.annotations.NullMarked;
