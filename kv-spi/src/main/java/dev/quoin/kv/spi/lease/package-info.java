/**
 * The entry points through which a store offers leases, locks, semaphores and elections. Engines
 * and transports need nothing from this package.
 *
 * <p>Start with {@link dev.quoin.kv.spi.lease.Leases}. The implementation is in {@code
 * spi.internal.lease}.
 */
@NullMarked
package dev.quoin.kv.spi.lease;

import org.jspecify.annotations.NullMarked;
