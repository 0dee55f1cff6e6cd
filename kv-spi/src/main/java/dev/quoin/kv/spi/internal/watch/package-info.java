/**
 * Watches for any store that can be polled for changes. Not part of the SPI.
 *
 * <p>Start with {@link dev.quoin.kv.spi.internal.watch.PollingWatch}. Of {@code spi.watch}, it may
 * use only {@code WatchableStore} and {@code WatchToken}.
 */
@NullMarked
package dev.quoin.kv.spi.internal.watch;

import org.jspecify.annotations.NullMarked;
