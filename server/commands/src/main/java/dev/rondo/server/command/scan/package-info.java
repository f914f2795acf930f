/**
 * SCAN, KEYS, RANDOMKEY and DBSIZE, and the cursors and options that HSCAN, SSCAN and ZSCAN share
 * with them. They read chunk after chunk, and block no thread between two chunks.
 */
@NullMarked
package dev.rondo.server.command.scan;

import org.jspecify.annotations.NullMarked;
