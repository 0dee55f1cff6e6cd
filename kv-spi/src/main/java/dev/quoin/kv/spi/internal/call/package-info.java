/**
 * The bookkeeping of unfinished calls and their results, which the client, the embedded store and
 * the transports share. Not part of the SPI. Depends on the API, {@code spi.lease}, {@code
 * spi.message} and {@code spi.runtime}. Start at {@link
 * dev.quoin.kv.spi.internal.call.AcceptedCalls}.
 */
@NullMarked
package dev.quoin.kv.spi.internal.call;

import org.jspecify.annotations.NullMarked;
