/** RENAME, RENAMENX, COPY and MOVE. A large collection is cloned in steps, without a lock. */
@NullMarked
package dev.rondo.server.command.copy;

import org.jspecify.annotations.NullMarked;
