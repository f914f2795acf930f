/** Tests of the commands about the server. */
@NullMarked
package dev.rondo.server.admin.commands;

import org.jspecify.annotations.NullMarked;
