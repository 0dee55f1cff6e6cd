/**
 * The interceptors that may send a call more than once: retries, hedged reads, and calls to
 * eventual pools. Start at {@link dev.quoin.kv.client.retry.Retry}.
 *
 * <p>Internal to kv-client. May depend on {@code call}, {@code session}, {@code pool} and {@code
 * routing}.
 */
@NullMarked
package dev.quoin.kv.client.retry;

import org.jspecify.annotations.NullMarked;
