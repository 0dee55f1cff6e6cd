/**
 * The recent changes of a store or group, kept in memory for watches and backups.
 *
 * <p>Start at {@link dev.quoin.kv.core.history.ChangeHistory}. Depends on kv-spi, kv-internal,
 * {@code core.entry}, {@code core.export} and {@code core.operation}.
 */
@NullMarked
package dev.quoin.kv.core.history;

import org.jspecify.annotations.NullMarked;
