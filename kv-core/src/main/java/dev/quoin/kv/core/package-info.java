/**
 * The embedded store: the key-value API on one storage engine in this process.
 *
 * <p>Start at {@link dev.quoin.kv.core.EmbeddedKv}. {@link dev.quoin.kv.core.StoreService} executes
 * network requests on the same store. The subpackages are internal, and shared with replicas:
 * {@code entry} (storage format), {@code operation} (one class per operation), {@code session}
 * (exactly-once writes), {@code history} (changes for watches), {@code export} (backups) and {@code
 * snapshot} (open snapshots). {@code meta} (its own records) and {@code salvage} serve only the
 * embedded store.
 *
 * <p>Depends on kv-spi, kv-internal and kv-api, and on no engine, transport or replication library.
 * Time, threads, randomness and files come from {@code dev.quoin.kv.spi.runtime}.
 */
@NullMarked
package dev.quoin.kv.core;

import org.jspecify.annotations.NullMarked;
