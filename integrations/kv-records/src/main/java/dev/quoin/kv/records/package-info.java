/**
 * Tables with indexes, work queues and recurring tasks, on any store. Start at {@link
 * dev.quoin.kv.records.RecordStore}. The package reaches a store through the public API. It uses
 * {@code spi.runtime} for time, threads and randomness, and a few classes of {@code spi.internal}.
 *
 * <p>To read the implementation of tables, begin with {@code TableLayout} for the keys and {@code
 * Indexer} for the invariants. For queues, begin with {@code QueueLayout} and {@code WorkerLoop},
 * and for tasks continue with {@code Series}.
 */
@NullMarked
package dev.quoin.kv.records;

import org.jspecify.annotations.NullMarked;
