/**
 * The snapshots of an engine that a store or a replica holds open for its readers.
 *
 * <p>Start at {@link dev.quoin.kv.core.snapshot.HeldSnapshots}. Depends on kv-internal, {@code
 * core.entry} and {@code core.operation}.
 */
@NullMarked
package dev.quoin.kv.core.snapshot;

import org.jspecify.annotations.NullMarked;
