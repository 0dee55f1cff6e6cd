/**
 * Leases, locks, semaphores and elections, built on transactions and expiring entries so that
 * embedded stores and clients share one implementation. Not part of the SPI. {@code
 * docs/internals/locks.md} explains the design.
 *
 * <p>Start with {@link dev.quoin.kv.spi.internal.lease.RunningLease}, then read {@code
 * TicketQueue}. May depend on {@code spi.transaction} and {@code spi.internal.watch}, but not on
 * {@code spi.lease}.
 */
@NullMarked
package dev.quoin.kv.spi.internal.lease;

import org.jspecify.annotations.NullMarked;
