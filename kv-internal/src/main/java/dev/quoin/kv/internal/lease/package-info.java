/**
 * Leases, locks, semaphores and elections, built on transactions and expiring entries so that
 * embedded stores and clients share one implementation. {@code docs/internals/locks.md} explains
 * the design.
 *
 * <p>Start with {@link dev.quoin.kv.internal.lease.RunningLease}, then read {@code TicketQueue}.
 * May depend on {@code transaction}, {@code watch} and {@code call}.
 */
@NullMarked
package dev.quoin.kv.internal.lease;

import org.jspecify.annotations.NullMarked;
