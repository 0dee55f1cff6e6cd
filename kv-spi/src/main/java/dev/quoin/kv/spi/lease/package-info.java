/**
 * Leases, locks, semaphores and elections, built on transactions and expiring entries so that
 * embedded stores and clients share one implementation. Start with {@link
 * dev.quoin.kv.spi.lease.Leases}, then read {@code TicketQueue}.
 */
@NullMarked
package dev.quoin.kv.spi.lease;

import org.jspecify.annotations.NullMarked;
