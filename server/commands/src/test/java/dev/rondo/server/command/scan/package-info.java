@NullMarked
package dev.rondo.server.command.scan;

import org.jspecify.annotations.NullMarked;
