/**
 * Settings. Each is declared once, with its type, default, help text, and whether it may change
 * while the node runs.
 *
 * <p>{@link dev.rondo.server.config.Settings} lists the declarations. {@link
 * dev.rondo.server.config.ConfigSources} combines defaults, config file, environment and flags into
 * one {@link dev.rondo.server.config.Config}, which the node reads and which CONFIG GET, SET and
 * REWRITE use. {@link dev.rondo.server.config.MemoryPlan} divides {@code node-memory}. The types of
 * the values are here too, such as {@link dev.rondo.server.config.EvictionPolicy} and the rules in
 * {@code consistency}.
 *
 * <p>The package reads and writes only config files. It does not use sessions or commands.
 *
 * <p>In this module it may use {@code syntax}.
 */
@NullMarked
package dev.rondo.server.config;

import org.jspecify.annotations.NullMarked;
