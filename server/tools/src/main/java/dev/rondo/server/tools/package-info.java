/**
 * What runs outside a node: the command line ({@code cli}), the load generator ({@code bench}),
 * import and export ({@code migration}), the reader of backups ({@code restore}), the {@code
 * sizing} model, and their {@code client}. No part of a node uses them.
 */
@NullMarked
package dev.rondo.server.tools;

import org.jspecify.annotations.NullMarked;
