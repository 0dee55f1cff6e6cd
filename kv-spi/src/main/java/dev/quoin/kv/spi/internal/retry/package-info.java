/**
 * The rules that clients and nodes share for retries. Start at {@link
 * dev.quoin.kv.spi.internal.retry.Outcomes}. Not part of the SPI: it may change in any release. May
 * depend on {@code spi.message}, {@code spi.runtime} and {@code spi.transport}.
 */
@NullMarked
package dev.quoin.kv.spi.internal.retry;

import org.jspecify.annotations.NullMarked;
