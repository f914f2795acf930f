/** DUMP, RESTORE and MIGRATE, which carry a value between servers in Redis's format. */
@NullMarked
package dev.rondo.server.command.dump;

import org.jspecify.annotations.NullMarked;
