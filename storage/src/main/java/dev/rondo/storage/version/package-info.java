/** What orders writes: dots, vector clocks and hybrid time. Uses no other sub-package. */
@NullMarked
package dev.rondo.storage.version;

import org.jspecify.annotations.NullMarked;
