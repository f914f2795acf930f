/**
 * The requests that servers send each other, as {@code server/FORWARD.md} specifies them. {@code
 * ForwardRequest} lists them, {@code Peers} sends them, and {@code RequestHandlers} passes those
 * that arrive to their services. It uses no other part of {@code routing}.
 */
@NullMarked
package dev.rondo.server.routing.peer;

import org.jspecify.annotations.NullMarked;
