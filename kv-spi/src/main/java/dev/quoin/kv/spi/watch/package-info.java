/**
 * The entry points through which a store offers watches, and a transport streams them. Engines need
 * nothing from this package.
 *
 * <p>Start with {@link dev.quoin.kv.spi.internal.watch.PollingWatch}. The implementation is in
 * {@code spi.internal.watch}.
 */
@NullMarked
package dev.quoin.kv.spi.watch;

import org.jspecify.annotations.NullMarked;
