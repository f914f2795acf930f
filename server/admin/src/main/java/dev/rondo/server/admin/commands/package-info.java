/**
 * Commands about the server: COMMAND, ACL, CONFIG, INFO, MEMORY, LATENCY, SLOWLOG, MONITOR, SAVE,
 * BACKUP, SHUTDOWN and others.
 *
 * <p>COMMAND and ACL CAT read the declarations in the {@link
 * dev.rondo.server.command.table.CommandTable}.
 *
 * <p>In this module it may use {@code acl}, {@code backup}, {@code capacity}, {@code command},
 * {@code config}, {@code doctor}, {@code json}, {@code metrics}, {@code session} and {@code
 * syntax}.
 */
@NullMarked
package dev.rondo.server.admin.commands;

import org.jspecify.annotations.NullMarked;
