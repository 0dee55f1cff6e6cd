/**
 * Guards speed with counts instead of timings: what one put, get or scan allocates, writes and
 * sends must match {@code budgets.txt}. Start at {@code OperationCostTest}.
 */
@NullMarked
package dev.quoin.kv.testkit.cost;

import org.jspecify.annotations.NullMarked;
