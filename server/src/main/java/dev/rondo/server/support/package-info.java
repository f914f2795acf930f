/**
 * Helpers that know neither commands nor clients: {@code json}, the {@code audit} log, the {@code
 * metadata} that nodes exchange, and the resources of the {@code process}.
 */
@NullMarked
package dev.rondo.server.support;

import org.jspecify.annotations.NullMarked;
