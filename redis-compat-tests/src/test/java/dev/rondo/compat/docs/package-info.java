/**
 * Generates the tables of {@code docs/reference/COMMANDS.md} from the commands that a node knows
 * ({@code COMMAND DOCS}), the list of Redis's commands, the differences in {@code differences.txt},
 * and the tests that use a command. {@link dev.rondo.compat.docs.CommandPageTest} fails when the
 * page is out of date; {@code scripts/dev/command-table} rewrites it.
 *
 * <p>{@link dev.rondo.compat.docs.ManualExamplesTest} runs the tutorial and the recipes.
 */
@NullMarked
package dev.rondo.compat.docs;

import org.jspecify.annotations.NullMarked;
