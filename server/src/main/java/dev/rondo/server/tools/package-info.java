/**
 * What runs outside a node: the command line ({@code cli}), the load generator ({@code bench}), and
 * import and export ({@code migration}). No part of a node uses them.
 */
@NullMarked
package dev.rondo.server.tools;

import org.jspecify.annotations.NullMarked;
