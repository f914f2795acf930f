/**
 * The one budget of a node's background work.
 *
 * <pre>
 *   BackgroundJob     the kinds of work, in the order of their priority
 *   JobAccount        what a job has spent; its next step waits while it is in debt
 *   JobSteps          divides the long work of a thread into steps
 *   BackgroundBudget  distributes the rate among the accounts
 *   BudgetRate        adapts the rate to the delay of clients
 *   ClientDelay       measures that delay
 *   Saturation        detects an event loop without spare time, which defers compression
 * </pre>
 *
 * <p>In this module it may use {@code threads}.
 */
@NullMarked
package dev.rondo.storage.background;

import org.jspecify.annotations.NullMarked;
