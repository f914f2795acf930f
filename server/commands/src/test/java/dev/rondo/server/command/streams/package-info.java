/** Tests of the commands on streams, against what a real Redis answers. */
@NullMarked
package dev.rondo.server.command.streams;

import org.jspecify.annotations.NullMarked;
