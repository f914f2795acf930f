/** {@code rondo import} and {@code rondo export} against real Redis servers. */
@NullMarked
package dev.rondo.compat.migration;

import org.jspecify.annotations.NullMarked;
