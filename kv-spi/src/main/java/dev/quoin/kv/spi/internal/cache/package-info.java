/** What a near cache needs from a client. Not part of the SPI. */
@NullMarked
package dev.quoin.kv.spi.internal.cache;

import org.jspecify.annotations.NullMarked;
