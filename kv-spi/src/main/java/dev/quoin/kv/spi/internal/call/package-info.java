/**
 * The bookkeeping of unfinished calls that the client and the embedded store share. Not part of the
 * SPI. Depends on the API, {@code spi.message} and {@code spi.runtime}. Start at {@link
 * dev.quoin.kv.spi.internal.call.AcceptedCalls}.
 */
@NullMarked
package dev.quoin.kv.spi.internal.call;

import org.jspecify.annotations.NullMarked;
