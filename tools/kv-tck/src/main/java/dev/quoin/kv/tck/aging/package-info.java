/**
 * The workload and measurements that {@code AgingTck} and {@code kv torture --aging} share. This
 * package is internal and may change in any release.
 *
 * <p>Start at {@link dev.quoin.kv.tck.aging.AgingRun}. May use {@code dev.quoin.kv} and the SPI.
 */
@NullMarked
package dev.quoin.kv.tck.aging;

import org.jspecify.annotations.NullMarked;
