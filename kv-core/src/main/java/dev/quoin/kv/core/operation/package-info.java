/**
 * The commands and queries of a store, their results, and their encodings. Each operation is one
 * class with its validation, encoding and execution, which embedded stores and replicas share.
 *
 * <p>Start at {@link dev.quoin.kv.core.operation.Operation} for writes and at {@link
 * dev.quoin.kv.core.operation.Query} for reads. Depends only on {@code core.entry}, kv-spi,
 * kv-internal and kv-api.
 */
@NullMarked
package dev.quoin.kv.core.operation;

import org.jspecify.annotations.NullMarked;
