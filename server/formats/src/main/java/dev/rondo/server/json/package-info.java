/**
 * Writes and reads JSON: for the output of the command line, the doctor's answers and the console.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.server.json;

import org.jspecify.annotations.NullMarked;
