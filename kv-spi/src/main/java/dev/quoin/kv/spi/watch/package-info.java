/**
 * Watches for any store that can be polled for changes.
 *
 * <p>Start with {@link dev.quoin.kv.spi.watch.StoreWatch}. May depend on {@code dev.quoin.kv},
 * {@code spi.codec}, {@code spi.message}, {@code spi.routing}, {@code spi.runtime} and {@code
 * spi.transport}.
 */
@NullMarked
package dev.quoin.kv.spi.watch;

import org.jspecify.annotations.NullMarked;
