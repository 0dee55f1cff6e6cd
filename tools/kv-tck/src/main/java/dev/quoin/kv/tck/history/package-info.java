/**
 * Consistency checkers for the recorded calls of concurrent clients.
 *
 * <p>Start at {@link dev.quoin.kv.tck.history.History}, which checks linearizability and session
 * guarantees; {@code Linearization} implements the search. {@link
 * dev.quoin.kv.tck.history.TransactionHistory} checks transactions. May use {@code dev.quoin.kv}
 * and {@code spi.runtime}.
 */
@NullMarked
package dev.quoin.kv.tck.history;

import org.jspecify.annotations.NullMarked;
