/**
 * The commands for the queues and tables of record stores, on the public API of {@code kv-records}.
 * Start at {@link dev.quoin.kv.cli.recordstore.QueueCommand}.
 */
@NullMarked
package dev.quoin.kv.cli.recordstore;

import org.jspecify.annotations.NullMarked;
