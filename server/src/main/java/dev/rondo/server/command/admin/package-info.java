/**
 * Commands about the server: COMMAND, ACL, CONFIG, INFO, MEMORY, LATENCY, SLOWLOG, MONITOR, SAVE,
 * BACKUP, SHUTDOWN and others.
 *
 * <p>COMMAND and ACL CAT read the declarations in the {@link
 * dev.rondo.server.command.table.CommandTable}.
 */
@NullMarked
package dev.rondo.server.command.admin;

import org.jspecify.annotations.NullMarked;
