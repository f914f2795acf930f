/**
 * What serves operators. They observe a cluster with {@code metrics}, {@code status}, {@code
 * capacity}, the {@code census}, the {@code doctor} and the {@code console}; {@code
 * clustermetadata} records its events and shared settings. They run it with the {@code autopilot},
 * {@code backup}, {@code dumpfile} and {@code limits}. The administrative {@code commands}, such as
 * CONFIG and INFO, are here too.
 */
@NullMarked
package dev.rondo.server.admin;

import org.jspecify.annotations.NullMarked;
