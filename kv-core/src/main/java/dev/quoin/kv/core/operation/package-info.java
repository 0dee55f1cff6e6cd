/**
 * Changes to be replicated, their results, and the binary form of both.
 *
 * <p>Start at {@link dev.quoin.kv.core.operation.Command}. May use {@code core.entry}, {@code
 * spi.message}, {@code spi.codec} and {@code kv-api} only.
 */
@NullMarked
package dev.quoin.kv.core.operation;

import org.jspecify.annotations.NullMarked;
